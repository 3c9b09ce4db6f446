import type { ImageDetail } from '../../../../protocol/schemas/images/image.ts';
import { call } from '../../../api/client.ts';
import { linkTo } from '../../../store/link.ts';
import { goTo } from '../../../store/router.ts';
import { t } from '../../../text/text.ts';
import { ConfirmDialog } from '../../../ui/confirm-dialog.tsx';
import { ActionDialog, openDialog } from '../../../ui/dialog.tsx';
import { IfAllowed } from '../../../ui/if-allowed.tsx';
import { DeleteDialog } from './delete-dialog.tsx';

interface ImageActionsProps {
  readonly image: ImageDetail;
  /** The displayed tag, or undefined if the image was opened by digest. */
  readonly tag: string | undefined;
}

/** The buttons to deploy or pre-pull an image, and to remove the displayed tag or delete the image with all its tags. */
export function ImageActions({ image, tag }: ImageActionsProps) {
  const reference = tag === undefined ? `${image.repository}@${image.digest}` : `${image.repository}:${tag}`;
  return (
    <>
      <IfAllowed permission="image.delete">
        <button
          type="button"
          class="danger"
          onClick={() =>
            openDialog(() =>
              tag === undefined ? <DeleteImage image={image} /> : <RemoveTag image={image} tag={tag} />,
            )
          }
        >
          {t(tag === undefined ? 'images.delete' : 'images.untag')}
        </button>
      </IfAllowed>
      <IfAllowed permission="image.preheat">
        <button type="button" onClick={() => openDialog(() => <Preheat image={image} />)}>
          {t('images.preheat')}
        </button>
      </IfAllowed>
      <IfAllowed permission="app.deploy">
        <a class="button primary" href={linkTo(['deploy'], { image: reference })}>
          {t('images.deploy')}
        </a>
      </IfAllowed>
    </>
  );
}

async function remove(repository: string, reference: string, isForced: boolean): Promise<void> {
  await call('deleteImage', { params: { repository, reference }, query: { force: isForced || undefined } });
  goTo(linkTo(['images', repository]));
}

const DeleteImage = ({ image: { repository, digest, tags } }: { readonly image: ImageDetail }) => (
  <DeleteDialog
    title={t('images.delete')}
    action={t('images.delete')}
    description={t('images.deleteDescription', { tags: tags.join(', ') || '–' })}
    onDelete={(isForced) => remove(repository, digest, isForced)}
  />
);

const RemoveTag = ({ image: { repository }, tag }: { readonly image: ImageDetail; readonly tag: string }) => (
  <ConfirmDialog
    title={t('images.untagTitle', { tag })}
    action={t('images.untag')}
    description={t('images.untagDescription')}
    onSubmit={() => remove(repository, tag, false)}
  />
);

const Preheat = ({ image: { repository, digest } }: { readonly image: ImageDetail }) => (
  <ActionDialog
    title={t('images.preheat')}
    action={t('images.preheat')}
    onSubmit={async () => {
      const operation = await call('preheatImage', { body: { image: `${repository}@${digest}` } });
      goTo(linkTo(['operations', operation.id]));
    }}
  >
    <p>{t('images.preheatDescription')}</p>
  </ActionDialog>
);
