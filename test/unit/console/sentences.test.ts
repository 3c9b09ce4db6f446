import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { outlineRollout } from '../../../agent/apps/core/rollout/outline.ts';
import { startRollout } from '../../../agent/apps/core/rollout/rollout.ts';
import { actOf } from '../../../agent/daemon/act-events.ts';
import { cpuDetail, memoryDetail } from '../../../agent/placement/core/slot-limits.ts';
import { translator } from '../../../console/text/sentences.ts';
import { events } from '../../../console/text/zh/events.ts';
import { sentences } from '../../../console/text/zh/index.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';

const translate = translator(sentences);
const app = { group: 'shop', app: 'web', cluster: 'default' } as const;
const host = { hostId: 'x' as never };
const hosts = ['x' as never];
const image = { repository: 'team/app', digest: 'sha256:1' as never };

/** What people do, a command each. */
const commands = [
  { kind: 'group.put', group: 'shop' },
  { kind: 'group.delete', group: 'shop' },
  { kind: 'app.put', ...app },
  { kind: 'app.delete', ...app },
  { kind: 'version.create', ...app, spec: { image: 'nginx' } },
  { kind: 'app.deploy', ...app, image: 'nginx', replicas: 3 },
  { kind: 'app.deploy', ...app },
  { kind: 'app.scale', ...app, replicas: 5 },
  { kind: 'app.undeploy', ...app },
  { kind: 'app.rollback', ...app },
  { kind: 'app.rollback', ...app, to: 3 },
  ...['continue', 'pause', 'resume', 'abort'].map((action) => ({ kind: 'app.rollout', ...app, action })),
  { kind: 'operation.cancel', ...app, operationId: 'op_1' },
  ...['start', 'stop', 'restart', 'kill', 'remove'].map((action) => ({ kind: 'container.power', ...app, action })),
  { kind: 'cluster.put', cluster: 'eu' },
  { kind: 'cluster.delete', cluster: 'eu' },
  { kind: 'host.set', ...host, cordoned: true },
  { kind: 'host.set', ...host, cordoned: false },
  { kind: 'host.set', ...host, labels: { disk: 'ssd' } },
  { kind: 'host.drain', ...host, moves: [] },
  { kind: 'drain.cancel', ...host, operationId: 'op_1' },
  { kind: 'host.remove', ...host },
  { kind: 'rebalance.start', moves: [] },
  { kind: 'rebalance.cancel', operationId: 'op_1' },
  { kind: 'member.evict', ...host },
  { kind: 'token.create', maxUses: 2 },
  { kind: 'token.revoke', tokenId: 'tk_1' },
  { kind: 'credential.create', credential: 'ann', role: 'guest' },
  { kind: 'credential.revoke', credential: 'ann' },
  { kind: 'shells.set', recordShells: 'on' },
  { kind: 'shells.set', recordShells: 'off' },
  { kind: 'log-forward.put', forward: 'all' },
  { kind: 'log-forward.delete', forward: 'all' },
  { kind: 'image.push', repository: 'team/app', tag: '1' },
  { kind: 'image.untag', repository: 'team/app', tag: '1' },
  { kind: 'image.delete', ...image },
  { kind: 'image.preheat', ...image, image: 'team/app:1', hosts },
  { kind: 'image.verify', hosts },
  { kind: 'image.gc', hosts },
  { kind: 'image-operation.cancel', operationId: 'op_1' },
  { kind: 'repository.put', repository: 'team/app' },
  { kind: 'repository.delete', repository: 'team/app' },
  { kind: 'namespace.put', namespace: 'team' },
  { kind: 'upstream.put', host: 'registry.example' },
  { kind: 'upstream.delete', host: 'registry.example' },
  { kind: 'images.set' },
] as unknown as readonly Command[];

describe('sentences of the API in Chinese', () => {
  it.each(commands.map((command) => actOf(command, () => 'h1').message))('%s', (message) => {
    expect(translate(message)).toMatch(/[\u4e00-\u9fff]/);
    // Names stay, words go.
    expect(translate(message)).not.toMatch(/ (is|was|were|are|of|to) /);
  });

  it('keep their numbers, whatever the room is short of', () => {
    const memory = { neededBytes: 2 ** 30, allocatableBytes: 2 ** 31, promisedBytes: 2 ** 30, heldBytes: 2 ** 29 };
    expect(translate(memoryDetail(memory))).toBe(
      '需要 1 GiB，共 2 GiB，剩余 512 MiB：已承诺 1 GiB，其他竞价占用 512 MiB',
    );
    const cpu = { neededCpuMilli: 8_000, totalCpuMilli: 4_000, promisedCpuMilli: 0, heldCpuMilli: 0 };
    expect(translate(cpuDetail(cpu))).toBe('需要 8 cores，主机为 4 cores');
  });

  it.each([{ strategy: 'blue-green' }, { strategy: 'rolling', onFailure: 'pause' }, { maxSurge: 0 }] as const)(
    'say how a rollout goes: %o',
    (policy) => {
      const from = { version: 1, replicas: 4 };
      const rollout = startRollout({ from, replicas: 4, policy, canary: { count: 1 }, nowMs: 0 });
      const words = outlineRollout(rollout, [0, 1, 2, 3]).why.map(translate);
      expect(words.filter((one) => / [a-z]+ [a-z]+ /.test(one))).toEqual([]);
    },
  );

  it('are those that the code says, events aside, which are put together', () => {
    const files = globSync(['agent/**/*.ts', 'protocol/**/*.ts', 'node_modules/ajv/dist/vocabularies/**/*.js']);
    const code = files.map((path) => readFileSync(path, 'utf8')).join('\n');
    const said = code.replaceAll(/['"`] \+\s+['"`]/g, '').replaceAll("\\'", "'");
    const longest = (text: string) =>
      text
        .split(/\{\w+\}/)
        .reduce((a, b) => (b.length > a.length ? b : a))
        .trim();
    // The code says "1 replica" and "2 replicas" by one word, and puts periods behind what it has put together.
    const isSaid = (part: string) => said.includes(part) || said.includes(part.replaceAll(/^1 |[s.]$/g, ''));
    const unsaid = Object.keys(sentences).filter((text) => !(text in events || isSaid(longest(text))));
    expect(unsaid).toEqual([]);
  });

  it.each([
    [
      'The body is not valid: /spec/image is missing; /replicas must be integer.',
      '请求正文无效：/spec/image 缺失；/replicas 必须为 整数。',
    ],
    [
      'upgrade of shop/web rolls back to v2: web-0 exited with code 127 three times within 0.2 s of its start, after 3 restarts.',
      'shop/web 的 upgrade 操作回退到 v2：web-0 以退出码 127 退出（三次），在启动后 0.2 s 内，已重启 3 次。',
    ],
    ['zone (none) runs 3 of shop/web, zone east 0', '区域 （无） 运行 3 个 shop/web，区域 east 运行 0 个'],
    ['2 replicas of the app in a; h2: 1 replica of the app in b', 'a 中有该应用的2 个副本；h2：b 中有该应用的1 个副本'],
    ['There is no host "h9".', '主机“h9”不存在。'],
    ['There is no container "x", or more than one begins like that.', '没有容器“x”，或有多个以此开头。'],
    ['No host is there to do it.', '没有在线的主机可以执行。'],
    ['registry.example/web:1: the registry redirects too often.', 'registry.example/web:1：镜像仓库重定向次数过多。'],
    [
      'the Docker engine of h2 does not answer: what it has is stopped once it is back.',
      'h2 的 Docker 引擎无响应：恢复后将停止其上剩余的容器。',
    ],
    [
      '2 of 3 replicas of the new version do not work 1 min after their turn. Replicas that wait for a lost host: 1.',
      '轮到之后 1 min，新版本的 3 个副本中有 2 个未正常工作。等待失联主机的副本：1。',
    ],
  ])('that are put together of others: %s', (said, wanted) => {
    expect(translate(said)).toBe(wanted);
  });

  it('of several lines are told line by line', () => {
    const detail =
      '3 of 5 replicas fit on no host; nothing was kept.\nh1: the host is cordoned: it gets no new containers';
    expect(translate(detail)).toBe(
      '5 个副本中有 3 个在任何主机上都放不下；未保留任何更改。\nh1：主机已封锁：不接收新容器',
    );
  });

  it('hold others, and what nobody knows stays as it is', () => {
    expect(translate("web-0 can't leave its host: the host is cordoned: it gets no new containers")).toBe(
      'web-0 无法离开其主机：主机已封锁：不接收新容器',
    );
    expect(translate('something new happened')).toBe('something new happened');
    expect(translate('')).toBe('');
  });
});
