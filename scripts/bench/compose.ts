import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { measureAdoptions } from './lib/adoption.ts';
import { measureApplications } from './lib/applications.ts';
import { measureCorpus } from './lib/compose-corpus.ts';
import { measureDatabase } from './lib/database.ts';
import { chosenParts, writeResults } from './lib/results.ts';
import { measureRoles } from './lib/roles.ts';
import { measureTemplates } from './lib/template-corpus.ts';
import { measureVotingApp } from './lib/voting-app.ts';

/** Compares Shoal with Docker Compose. */
const PARTS = ['corpus', 'templates', 'voting', 'database', 'apps', 'adopt', 'roles'];
const dockerCompose = process.env.BENCH_COMPOSE ?? 'docker-compose';
const directory = process.env.BENCH_CORPUS;
const isCatalog = directory !== undefined && existsSync(join(directory, 'templates/compose'));
const parts = chosenParts(
  PARTS,
  PARTS.filter((part) => (part === 'templates' ? isCatalog : part !== 'corpus' || (directory && !isCatalog))),
);
if ((parts.includes('corpus') || parts.includes('templates')) && !directory)
  throw new Error('The corpus and the templates need scripts/bench/run compose DIR.');

writeResults('compose', {
  corpus: parts.includes('corpus') && directory ? measureCorpus(directory, dockerCompose) : undefined,
  templates: parts.includes('templates') && directory ? measureTemplates(directory) : undefined,
  voting: parts.includes('voting') ? await measureVotingApp(dockerCompose) : undefined,
  roles: parts.includes('roles') ? await measureRoles() : undefined,
  database: parts.includes('database') ? await measureDatabase() : undefined,
  adopt: parts.includes('adopt') ? await measureAdoptions(dockerCompose) : undefined,
  apps: parts.includes('apps') ? await measureApplications(dockerCompose) : undefined,
});
