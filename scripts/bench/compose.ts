import { measureCorpus } from './lib/compose-corpus.ts';
import { writeResults } from './lib/results.ts';
import { measureVotingApp } from './lib/voting-app.ts';

/** Compares Shoal with Docker Compose. */
const dockerCompose = process.env.BENCH_COMPOSE ?? 'docker-compose';
const directory = process.env.BENCH_CORPUS;
const parts = process.env.BENCH_PARTS?.split(',') ?? ['corpus', 'voting'];
if (parts.some((part) => part !== 'corpus' && part !== 'voting')) throw new Error('BENCH_PARTS accepts corpus, voting');
if (directory === undefined) throw new Error('Run it with scripts/bench/run compose DIR.');

writeResults('compose', {
  corpus: parts.includes('corpus') ? measureCorpus(directory, dockerCompose) : undefined,
  voting: parts.includes('voting') ? await measureVotingApp(dockerCompose) : undefined,
});
