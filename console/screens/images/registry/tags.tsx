import { linkTo } from '../../../store/link.ts';
import { t } from '../../../text/text.ts';

interface TagsProps {
  readonly repository: string;
  readonly tags: readonly string[];
}

/** Lists an image's tags. Each links to the tag's page, which shows its history and can remove it. */
export const Tags = ({ repository, tags }: TagsProps) => (
  <span class="row wrap">
    {tags.length === 0 && t('images.untagged')}
    {tags.map((tag) => (
      <a key={tag} href={linkTo(['images', repository, tag])}>
        {tag}
      </a>
    ))}
  </span>
);
