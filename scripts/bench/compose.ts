import { measureApplications } from './lib/applications.ts';
import { measureCorpus } from './lib/compose-corpus.ts';
import { chosenParts, writeResults } from './lib/results.ts';
import { measureVotingApp } from './lib/voting-app.ts';

/** Compares Shoal with Docker Compose. */
const PARTS = ['corpus', 'voting', 'apps'];
const dockerCompose = process.env.BENCH_COMPOSE ?? 'docker-compose';
const directory = process.env.BENCH_CORPUS;
const parts = chosenParts(
  PARTS,
  PARTS.filter((part) => part !== 'corpus' || directory),
);
if (parts.includes('corpus') && !directory) throw new Error('The corpus needs scripts/bench/run compose DIR.');

writeResults('compose', {
  corpus: parts.includes('corpus') && directory ? measureCorpus(directory, dockerCompose) : undefined,
  voting: parts.includes('voting') ? await measureVotingApp(dockerCompose) : undefined,
  apps: parts.includes('apps') ? await measureApplications(dockerCompose) : undefined,
});
