import { linkTo } from '../../../store/link.ts';
import { can } from '../../../store/permissions.ts';
import { newText } from '../../../text/new-text.ts';
import { Icon } from '../../../ui/icon.tsx';
import '../../../style/new.css';

const kinds = [
  { kind: 'git', icon: 'builds', permission: 'git-stack.put' },
  { kind: 'template', icon: 'apps', permission: 'stack.deploy' },
  { kind: 'database', icon: 'volumes', permission: 'database.create' },
  { kind: 'compose', icon: 'stacks', permission: 'stack.deploy' },
  { kind: 'image', icon: 'images', permission: 'app.deploy' },
] as const;

/** Lists the kinds of things that the user may create. */
export const allowedKinds = () => kinds.filter(({ permission }) => can(permission));

/** Shows a card for each of them. */
export const NewChoices = () => (
  <ul class="card-grid kinds">
    {allowedKinds().map((each) => (
      <li key={each.kind} class="card">
        <span class="icon-box">
          <Icon name={each.icon} size={20} />
        </span>
        <a class="card-link" href={linkTo(['new', each.kind])}>
          {newText(each.kind)}
        </a>
        <p class="muted">{newText(`${each.kind}.hint`)}</p>
      </li>
    ))}
  </ul>
);
