import { describe, expect, it } from 'vitest';
import { steps } from '../../protocol/messages/steps.ts';
import { codeOf, importsOf, moduleOf, sourcesIn } from './import-graph.ts';

interface Source {
  readonly file: string;
  readonly code: string;
}

const sources: Source[] = ['agent', 'console', 'protocol']
  .flatMap(sourcesIn)
  .map((file) => ({ file, code: codeOf(file) }));

describe('the names of steps', () => {
  const verbs = Object.keys(steps).map((code) => code.slice('steps.'.length));
  /** A plain word such as `stop` has other uses, so it counts only if a subject follows. */
  const names = verbs.map((verb) => (verb.includes('-') ? `${verb}(?=['\`|) ])` : `${verb}(?= [$'|)])`));
  /** Matches a verb at the start of a string, or of an alternative in a regular expression. */
  const NAME = new RegExp(`(?<=['\`^(|])(?:${names.join('|')})`, 'g');
  /** Matches a statement that searches for a step, compares the name of one, or makes up a stored one. */
  const LOOKUP =
    /\b(findStep|progressOf|hasEnded|hasVerb)\(|\bpath(\[0\]|\.at\(|: \[)|\b(verb|step\.name)( [!=]==|\.startsWith)|\.test\(step\b/;

  /** Finds the steps that a module looks up, but names nowhere else. It therefore does not run them. */
  function foreignLookupsIn(all: readonly Source[]): string[] {
    const mentions = all.flatMap(({ file, code }) =>
      code.split(/[;{]\n/).flatMap((statement) =>
        [...statement.matchAll(NAME)].map(([verb]) => ({
          file,
          verb,
          // The console and protocol/ run no step.
          owner: moduleOf(file) && `${moduleOf(file)} ${verb}`,
          isLookup: LOOKUP.test(statement),
        })),
      ),
    );
    const own = new Set(mentions.flatMap(({ owner, isLookup }) => (owner && !isLookup ? owner : [])));
    return mentions.flatMap(({ file, verb, owner, isLookup }) =>
      isLookup && !own.has(owner) ? `${file}: ${verb}` : [],
    );
  }

  it.each([
    ['agent/data/backups/b.ts', "findStep(steps, 'stop-stack')", 0],
    ['agent/workloads/apps/b.ts', "findStep(\n  steps,\n  'stop-stack',\n)", 1],
    ['agent/foundation/operations/b.ts', '/^(stop |stop-stack)/.test(step)', 2],
    ['agent/fleet/workers/b.ts', "const step = { path: ['stop-stack'] }", 1],
    ['console/b.ts', "if (verb !== 'stop-stack') return", 1],
  ])('in %s, %j has %i findings', (file, code, count) => {
    const runner = { file: 'agent/data/backups/a.ts', code: "op.step('stop-stack', stop)" };
    expect(foreignLookupsIn([runner, { file, code }])).toHaveLength(count);
  });

  // Let the step set one of the operation's `facts` instead. See agent/foundation/operations/README.md.
  it('are looked up only by the module that runs them', () => {
    expect(foreignLookupsIn(sources)).toEqual([]);
  });
});

describe('the codes of messages', () => {
  it('define no schema', () => {
    const isTable = (path: string) => path.startsWith('protocol/messages/') && !path.endsWith('/template.ts');
    const imports = sourcesIn('protocol/schemas').flatMap(importsOf);
    expect(imports.filter(({ target }) => isTable(target)).map(({ file }) => file)).toEqual([]);
  });

  /** In a record, the coded form of a message is optional. In a refusal or an error, which are not stored, it is not. */
  const READS_OPTIONAL_CODE = /\bcoded(Detail|Message)\?\.(code|params)\b|\bdetail [!=]== formatMessage\(/;
  /** The files that may read one, each with the reason why a renamed message does no harm. */
  const EXCEPTIONS: Readonly<Record<string, string>> = {
    'agent/data/backups/restore/plan-definition.ts': 'Filters the notices of a plan that it has just made',
    'agent/data/backups/take/stack-copier.ts':
      'Chooses which of the errors that it has just received is shown, or worth another attempt',
    'agent/fleet/releases/upgrade-mesh.ts': 'Avoids a second event with the same text',
    'agent/foundation/audit/record-requests.ts': 'Reads the response that this agent has just sent',
    'agent/foundation/events/event-severity.ts': 'Chooses the severity with which an event is shown',
    'agent/stacks/builds/git-stacks/core/images.ts': 'Chooses the hints that an error repeats',
    'agent/stacks/builds/triggers/core/plan-check.ts': 'Avoids a write of the same problem',
    'agent/stacks/builds/triggers/deploy-builds.ts': 'Reads the risks of a plan that it has just made',
    'agent/stacks/deploys/source/load-request.ts': 'Filters the notices of the files that it has just loaded',
    'agent/traffic/ingress/read-app-health.ts': 'Reads what a running host reports now',
  };

  // Store what the decision needs in a field of its own. The CLI and the console may use the codes in a response.
  it('decide nothing in the agent once they are stored', () => {
    const readers = sources
      .filter(({ file, code }) => /^agent\/(?!cli\/)/.test(file) && READS_OPTIONAL_CODE.test(code))
      .map(({ file }) => file);
    expect(readers.sort()).toEqual(Object.keys(EXCEPTIONS));
  });
});
