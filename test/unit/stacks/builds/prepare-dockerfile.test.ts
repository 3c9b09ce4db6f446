// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Dockerfile variables
import { describe, expect, it } from 'vitest';
import { prepareDockerfile } from '../../../../agent/stacks/builds/builder/prepare-dockerfile.ts';
import type { ResolvedRecipe } from '../../../../protocol/detect/detect-recipe.ts';

interface Options {
  readonly recipe?: ResolvedRecipe;
  readonly isUnconfined?: boolean;
  readonly hasOldFrontend?: boolean;
  readonly triggers?: string[];
}

async function prepare(source: string, options: Options = {}) {
  const { recipe = { type: 'dockerfile' }, isUnconfined = false, hasOldFrontend = false, triggers = [] } = options;
  const text = await prepareDockerfile(
    source,
    {
      recipe,
      isUnconfined,
      pinImage: async (image) => `pin/${image}`,
      pinFrontend: async (image) => `public/${image}`,
    },
    { platform: 'linux/amd64', cachePrefix: 'red', hasOldFrontend, inspect: async () => ({ user: 'node', triggers }) },
  );
  return text.trimEnd();
}

describe('a Dockerfile', () => {
  it.each([
    ['from a as B\r\nFROM b', 'FROM pin/a AS b\nFROM b'],
    ['FROM b AS a\nFROM a AS b', 'FROM pin/b AS a\nFROM a AS b'],
    ['FROM unused\nRUN x\nFROM a', 'FROM scratch\n\nFROM pin/a'],
    ['ARG V="1"\nFROM a:${W:-${V}}${V:+-x}', 'ARG V="1"\nFROM pin/a:1-x'],
    ['# syntax=docker/dockerfile:1.4\nFROM --platform=$BUILDPLATFORM a', '\nFROM pin/a'],
    ['#!/bin/x\n# syntax=evil\nFROM a', '\n\nFROM pin/a'],
    ['# escape=`\nFR`\nOM a', '# escape=`\nFROM pin/a'],
    ['FROM a\nFROM b\nCOPY --from=0 x y', 'FROM pin/a\nFROM pin/b\nCOPY --from=0 x y'],
  ])('%j becomes %j', async (source, expected) => {
    expect(await prepare(source)).toBe(expected);
  });

  it.each([
    ['COPY --fr\\\n# comment\n\nom="b" x y', 'COPY --from=pin/b x y'],
    ['COPY --from=1234 x y', 'COPY --from=pin/1234 x y'],
    ['RUN --mount=from=b,FROM=0,dst=/x y', 'RUN --mount=from=pin/0,dst=/x y'],
    ['RUN --mount=type=cache,target=/c y', 'RUN --mount=type=cache,target=/c,id=red-/c y'],
    ['RUN --mount=TYPE=cache,ID=blue-x,dst=/c y', 'RUN --mount=type=cache,id=red-blue-x,dst=/c y'],
    ['ADD $URL a.tar /x/', 'ADD ["./$URL","./a.tar","/x/"]'],
    ['ADD <<A http://x /y/\nA', 'COPY <<A http://x /y/\nA'],
    ['RUN cat <<- "A"\n# x \\\nFROM b\n\tA', 'RUN cat <<-"A"\n# x \\\nFROM b\n\tA'],
    ['RUN echo "a <<A"\nCOPY --from=b x y', 'RUN echo "a <<A"\nCOPY --from=pin/b x y'],
    ['RUN cat <<< $((1 << 2))', 'RUN cat <<< $((1 << 2))'],
  ])('step %j becomes %j', async (step, expected) => {
    expect(await prepare(`FROM a\n${step}`)).toBe(`FROM pin/a\n${expected}`);
  });

  it.each([
    'COPY --fr\\om=b x y',
    'COPY \u0085--from=b x y',
    'COPY --chown="a b" --from=b x y',
    'RUN --mount=type=$T,dst=/c y',
    'RUN <<A "\nFROM b\nA',
    'RUN x\\ <<A\nFROM b\nA',
    'RUN ${x <<A\nFROM b\nA',
    'RUN <<"USER x"\nFROM a AS b\nUSER x',
    'RUN <<2\nRUN <<A\n2\nFROM b\nA',
    'RUN <<A',
  ])('is refused if Docker could read %j differently', async (step) => {
    await expect(prepare(`FROM a\n${step}`)).rejects.toThrow('Cannot read line 2');
  });

  it.each([
    '# syntax=evil/frontend\nFROM a',
    'FROM --platform=linux/386 a',
    'FROM a\nADD http://127.0.0.1:5000/v2/ /x',
    'FROM a\nADD ["git@host:x.git", "/x"]',
    'FROM a\nRUN --network=host x',
    'FROM a\nONBUILD COPY --from=b x y',
    'FROM a\nONBUILD ADD $URL y',
  ])('needs the grant for %j', async (source) => {
    await expect(prepare(source)).rejects.toThrow('unconfined-builds');
    expect(await prepare(source, { isUnconfined: true })).toContain('pin/a');
  });

  it('may inherit only triggers that need no rewriting', async () => {
    expect(await prepare('FROM a', { triggers: ['ADD . /app', 'RUN make'] })).toBe('FROM pin/a');
    await expect(prepare('FROM a', { triggers: ['RUN --mount=type=cache,dst=/c x'] })).rejects.toThrow('The image a');
  });

  it("uses the recipe's arguments and target", async () => {
    const recipe = { type: 'dockerfile', target: 'One', args: { V: '2' } } as const;
    expect(await prepare('ARG V=1\nFROM a:$V AS one\nFROM b', { recipe })).toBe(
      'ARG V=1\nFROM pin/a:2 AS one\nFROM scratch',
    );
    await expect(prepare('FROM a', { recipe })).rejects.toThrow('no stage "One"');
  });

  it('gets the public frontend on an old engine, if it needs it', async () => {
    expect(await prepare('FROM a\nRUN <<A\nA', { hasOldFrontend: true })).toMatch(/^# syntax=public\//);
    expect(await prepare('FROM a', { hasOldFrontend: true })).toBe('FROM pin/a');
  });

  it('is generated for scripts, which cannot add instructions', async () => {
    const recipe: ResolvedRecipe = {
      type: 'script',
      baseImage: 'a',
      buildScript: 'cat <<A\r\nFROM b',
      startScript: 'x',
      secrets: ['npm'],
    };
    expect((await prepare('', { recipe })).split('\n')).toEqual([
      'FROM pin/a',
      'COPY --chown=node . /app',
      'WORKDIR /app',
      'RUN --mount=type=secret,id=npm,mode=0444 ["/bin/sh","-ec","export NPM=\\"$(cat /run/secrets/npm)\\" npm=\\"$(cat /run/secrets/npm)\\"; cat <<A\\nFROM b"]',
      'ENTRYPOINT []',
      'CMD ["/bin/sh","-ec","x"]',
    ]);
  });
});
