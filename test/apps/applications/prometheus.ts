import assert from 'node:assert/strict';
import type { Application } from '../application.ts';
import { eventually, type Project } from '../project.ts';

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
}

async function query(project: Project, expression: string, atMs = Date.now()): Promise<Sample[]> {
  const parameters = new URLSearchParams({ query: expression, time: String(atMs / 1_000) });
  return JSON.parse(await project.curl(`http://${project.address}:9090/api/v1/query?${parameters}`)).data.result;
}

export const prometheus: Application = {
  name: 'prometheus',
  dataServices: ['prometheus'],
  async probe(project) {
    await query(project, 'up');
    await project.curl(`http://${project.address}:9100/`);
  },
  async store(project) {
    // Only Shoal resolves the name of the exporters.
    const hosts = project.runsEverywhere ? project.site.hosts.map(({ name }) => name) : [undefined];
    const metric = project.runsEverywhere ? 'node_uname_info' : 'prometheus_build_info';
    const newSamples = `timestamp(${metric}) > ${Date.now() / 1_000}`;
    let atMs = 0;
    const check = async () => {
      const names = (await query(project, newSamples, atMs)).map(({ metric }) => metric.nodename);
      assert.deepEqual(names.sort(), hosts);
    };
    await eventually('a scrape of every host', () => {
      atMs = Date.now();
      return check();
    });
    return check;
  },
  cases: {
    async 'gets an edited prometheus.yml with the next deploy'(project) {
      await project.edit('prometheus/prometheus.yml', 'job_name: prometheus', 'job_name: edited');
      await project.deploy();
      await eventually('the new job', async () =>
        assert.equal((await query(project, 'up{job="edited"} == 1')).length, 1),
      );
    },
  },
};
