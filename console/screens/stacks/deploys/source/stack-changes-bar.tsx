import { useState } from 'preact/hooks';
import type { Problem } from '../../../../../protocol/schemas/foundation/common.ts';
import type { Stack } from '../../../../../protocol/schemas/stacks/stack.ts';
import type { ComposeSource, StackExport } from '../../../../../protocol/schemas/stacks/stack-source.ts';
import { headAwaitsVariables } from '../../../../../protocol/stacks/head-awaits-variables.ts';
import { call } from '../../../../api/client.ts';
import { editConflict, problemOf } from '../../../../api/problem.ts';
import { linkTo, parseRoute } from '../../../../store/link.ts';
import { refresh } from '../../../../store/resource.ts';
import { editText } from '../../../../text/edit-text.ts';
import { sourceText } from '../../../../text/source-text.ts';
import { openDialog } from '../../../../ui/dialog.tsx';
import { MessageText } from '../../../../ui/message-text.tsx';
import { ChangesBar } from '../../changes/changes-bar.tsx';
import { type Review, reviewHead, reviewSource } from '../review.ts';
import { ReviewDialog } from '../review-dialog.tsx';
import { changeListOf, overwrittenFiles, requestOf, type StackEdits } from './stack-edits.ts';
import { pageOf, stackChanges, useSource } from './use-stack-edits.ts';

/** Keeps the deployed commit, unless the latest one failed for lack of these variables. New build arguments need a push, which builds. */
async function planEdits(stack: Stack, compose: ComposeSource, { deploy }: StackExport): Promise<Review> {
  const { name, git } = stack;
  if (headAwaitsVariables(stack, compose)) return reviewHead(name, { ...compose, head: true });
  const review = await reviewSource(name, { compose: { ...compose, ...(deploy && { ifDeploy: deploy }) } });
  return git !== undefined && review.plan.builds?.length ? reviewHead(name, compose) : review;
}

function conflictOf({ deploys = [] }: Stack, edits: StackEdits, source: StackExport): string | undefined {
  if (source.deploy === undefined || source.deploy === edits.base.deploy) return undefined;
  const by = deploys.find(({ number }) => number === source.deploy)?.createdBy ?? '–';
  const names = overwrittenFiles(edits, source).join(', ');
  return `${editText('newerDeploy', { by, number: source.deploy })} ${editText(names ? 'overwrites' : 'onTop', { names })}`;
}

/** Plans the edits against the source as it is now. The deploy fails if another one comes in between. */
async function reviewEdits(stack: Stack, edits: StackEdits): Promise<Review> {
  const source = await call('getStackSource', { params: { stack: stack.name } });
  const compose = requestOf(edits, source);
  if (compose === undefined) throw editConflict();
  const review = await planEdits(stack, compose, source);
  return {
    ...review,
    changes: changeListOf(edits, source),
    conflict: conflictOf(stack, edits, source),
    deploy: async (acceptedRisks) => {
      const link = await review.deploy(acceptedRisks);
      // A push has no operation yet, and keeps its variables even if it fails.
      const [noun, id] = parseRoute(link).parts;
      stackChanges.submit(pageOf(stack.name), noun === 'operations' ? id : undefined);
      return link;
    },
  };
}

export const openReview = (stack: Stack, edits: StackEdits): void =>
  openDialog(() => (
    <ReviewDialog title={editText('reviewTitle', { name: stack.name })} isWide load={() => reviewEdits(stack, edits)} />
  ));

/** Shows the pending changes of a stack's files and variables, on each of its tabs. */
export function StackChangesBar({ stack }: { readonly stack: Stack }) {
  const page = pageOf(stack.name);
  const edits = stackChanges.find(page)?.edits;
  return edits === undefined ? (
    <ChangesBar store={stackChanges} page={page} />
  ) : (
    <EditsBar stack={stack} edits={edits} />
  );
}

function EditsBar({ stack, edits }: { readonly stack: Stack; readonly edits: StackEdits }) {
  const { name, git, hasSource } = stack;
  const [failure, setFailure] = useState<{ edits: StackEdits; problem: Problem }>();
  const compose = requestOf(edits, useSource(name).value ?? edits.base);
  const save = async (body: ComposeSource): Promise<void> => {
    await call('saveStackSettings', { params: { stack: name }, body });
    if (stackChanges.find(pageOf(name))?.edits === edits) stackChanges.set(pageOf(name), undefined);
    refresh('getStackSource');
  };
  const error = compose ? (
    failure?.edits === edits && failure.problem && <MessageText of={failure.problem} />
  ) : (
    <a href={linkTo(['stacks', name, 'variables'])}>
      {editText(edits.variables.importText ? 'finishImport' : 'fixVariables')}
    </a>
  );
  return (
    <ChangesBar store={stackChanges} page={pageOf(name)} error={error}>
      {edits.files.size === 0 && (
        <button
          type="button"
          disabled={!compose}
          onClick={() =>
            compose && save(compose).catch((cause: unknown) => setFailure({ edits, problem: problemOf(cause) }))
          }
        >
          {sourceText('saveOnly')}
        </button>
      )}
      {(hasSource || git) && (
        <button type="button" class="primary" disabled={!compose} onClick={() => openReview(stack, edits)}>
          {editText('review')}
        </button>
      )}
    </ChangesBar>
  );
}
