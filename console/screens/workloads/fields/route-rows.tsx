import { isDnsName, isPathPrefix } from '../../../../protocol/traffic/route-syntax.ts';
import { type Cells, route, stackRoute } from '../../../format/row-formats.ts';
import { fieldText } from '../../../text/field-text.ts';
import { LineRows, type LinesProps, type RowColumn } from './rows.tsx';

export const checkPort = (text: string): string | undefined =>
  /^\d+$/.test(text) && Number(text) >= 1 && Number(text) <= 65_535 ? undefined : fieldText('portError');

const checkDomain = (text: string): string | undefined =>
  isDnsName(text.toLowerCase().replace(/^\*\.|\.$/g, '')) ? undefined : fieldText('domainError');

const checkPath = (text: string): string | undefined =>
  isPathPrefix(text.replace(/\/$/, '')) ? undefined : fieldText('pathError');

interface RouteRowsProps extends LinesProps {
  /** For the routes of a stack. The names are suggestions, so the list may be empty. */
  readonly apps?: readonly string[];
  /** The ports that the app, or an app, is known to listen on. */
  readonly portsOf?: (app: string) => readonly number[];
}

/** Edits the routes of an app, or with `apps` those of a stack. The value has the short form of each route on a line. */
export function RouteRows({ apps, portsOf = () => [], ...props }: RouteRowsProps) {
  const columns = ({ protocol = '', app = '' }: Cells): RowColumn[] => {
    const domain = { key: 'host', label: fieldText('domain'), check: checkDomain };
    const address: Readonly<Record<string, RowColumn[]>> = {
      '': [
        { ...domain, placeholder: fieldText('automatic') },
        { key: 'path', label: fieldText('path'), placeholder: '/', check: checkPath, isNarrow: true, isRare: true },
      ],
      tls: [{ ...domain, isRequired: true }],
    };
    return [
      ...(apps ? [{ key: 'app', label: fieldText('app'), suggestions: apps, isRequired: true }] : []),
      ...(address[protocol] ?? [{ key: 'port', label: fieldText('publicPort'), check: checkPort }]),
      {
        key: 'targetPort',
        label: fieldText('containerPort'),
        suggestions: portsOf(app).map(String),
        check: checkPort,
        isRequired: true,
        isNarrow: true,
      },
      {
        key: 'protocol',
        label: fieldText('protocol'),
        choices: ['', 'tls', 'tcp', 'udp'].map((value) => ({ value, label: (value || 'http').toUpperCase() })),
        isNarrow: true,
      },
    ];
  };
  return <LineRows {...props} format={apps ? stackRoute : route} columns={columns} add={fieldText('addRoute')} />;
}
