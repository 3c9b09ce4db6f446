import { measureBuildDefinition } from './lib/build-definition.ts';
import { measureGitPush } from './lib/git-push.ts';
import { measureFailedRequests, measurePreview, measurePush } from './lib/git-stacks.ts';
import { chosenParts, writeResults } from './lib/results.ts';

/** Measures how soon a commit is served: by an app, by a stack, and by the preview of a pull request. Also counts the requests that pushes fail. */
const parts = chosenParts(['git-push', 'definition', 'push', 'requests', 'preview']);

writeResults('builds', {
  gitPush: parts.includes('git-push') ? await measureGitPush() : undefined,
  definition: parts.includes('definition') ? await measureBuildDefinition() : undefined,
  push: parts.includes('push') ? await measurePush() : undefined,
  requests: parts.includes('requests') ? await measureFailedRequests() : undefined,
  preview: parts.includes('preview') ? await measurePreview() : undefined,
});
