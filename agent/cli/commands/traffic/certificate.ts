import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readText, writeLocal } from '../../local-file.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatDuration, printable } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

const PEM_MAX_BYTES = 32 * 1024;
/** The list shows this many of a certificate's names. */
const NAMES_SHOWN = 3;

const SOURCES = `
Every route with a host name gets a certificate, from the first of these sources:
  shoal cert set NAME --cert-file FILE --key-file FILE   A certificate that you upload
  shoal setting set acme --email ADDRESS                 Let's Encrypt, for public names
  shoal cert ca                                          The mesh's own CA, which clients must trust`;

export const certificateCommands: CommandModule = {
  add(program, handle) {
    const cert = program.command('cert').description('Manage TLS certificates').addHelpText('after', SOURCES);
    addCert(cert, handle);
    handle(cert.command('retry').description('Retry the failed ACME orders now'), retryOrders);
    handle(
      cert
        .command('ca')
        .description("Print the certificate of the mesh's own CA, for clients to trust")
        .option('-o, --output <file>', 'Write the certificate to a local file')
        .addOption(new Option('--fingerprint', 'Print only its fingerprint, for shoal login').conflicts('output')),
      showCa,
    );
  },
  listings: [{ command: 'cert ls', collections: ['certificates'], completes: ['certificate'] }],
};

function addCert(cert: Command, handle: Handle): void {
  handle(
    cert.command('ls').description('List all certificates with their source, expiry and last error'),
    listCertificates,
  );
  handle(cert.command('show').description('Show a certificate').argument('<certificate>'), showCertificate);
  handle(
    cert
      .command('set')
      .description('Upload a certificate, or replace the upload with this name')
      .argument('<name>')
      .requiredOption('--cert-file <file>', 'The certificate, followed by its intermediate certificates (PEM)')
      .requiredOption('--key-file <file>', "Its private key, without a passphrase (PEM; '-' for stdin)"),
    setCertificate,
  );
  handle(
    withConfirmFlags(
      cert
        .command('rm')
        .description('Remove an uploaded certificate, or one from ACME while that is off')
        .argument('<certificate>'),
    ),
    removeCertificate,
  );
}

const shortNames = ({ names }: Certificate): string =>
  names.slice(0, NAMES_SHOWN).join(',') + (names.length > NAMES_SHOWN ? ` +${names.length - NAMES_SHOWN}` : '');

function expiryOf({ notAfter }: Certificate): string {
  const leftMs = Date.parse(notAfter) - Date.now();
  return leftMs > 0 ? `in ${formatDuration(leftMs)}` : `${formatDuration(-leftMs)} ago`;
}

const orderOf = ({ order }: Certificate): string => (order === undefined ? '' : order.detail || 'pending');

async function listCertificates(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'DOMAINS', cell: shortNames },
      { title: 'SOURCE', cell: ({ source }) => source },
      { title: 'ISSUER', cell: ({ issuer }) => issuer },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
      { title: 'EXPIRES', cell: expiryOf },
      { title: 'CHALLENGE', cell: ({ challenge = '' }) => challenge },
      { title: 'ACME ORDER', cell: orderOf },
    ],
    await api.list('listCertificates'),
    ({ name }) => name,
    'no certificates; every route with a host name gets one automatically',
  );
}

async function showCertificate(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const name = positionals(args)[0].toLowerCase();
  const all = await (await session.api()).list('listCertificates');
  // An upload wins over an automatic certificate of the same name, and is listed after it.
  const found = all.findLast((each) => each.name === name);
  if (found === undefined)
    throw new CliError(exitCodes.notFound, formatMessage(msg('certificates.not-found', { name })), {
      next: 'shoal cert ls',
    });
  if (session.options.json === true) return session.json(found);
  const fields = [
    ['name', found.name],
    ['domains', found.names.join(' ')],
    ['source', found.source],
    ['challenge', found.challenge],
    ['issuer', found.issuer],
    ['state', found.state],
    ['problem', found.problem?.detail],
    ['valid from', found.notBefore],
    ['expires', `${found.notAfter} (${expiryOf(found)})`],
    ['renews', found.renewAt],
    ['acme order', orderOf(found)],
    ['attempts', found.order?.attempts],
    ['next attempt', found.order?.nextAttemptAt],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

async function setCertificate(
  session: Session,
  flags: { readonly certFile: string; readonly keyFile: string },
  args: readonly string[],
): Promise<void> {
  const certificate = parseName(positionals(args)[0], 'certificate');
  if (flags.certFile === '-' && flags.keyFile === '-')
    throw usageError('only one of --cert-file and --key-file can be read from stdin');
  const certPem = await readText(session.io.in, flags.certFile, PEM_MAX_BYTES);
  const keyPem = await readText(session.io.in, flags.keyFile, PEM_MAX_BYTES);
  const api = await session.api();
  const { status, body } = await api.send('putCertificate', { params: { certificate }, body: { certPem, keyPem } });
  const result = status === 201 ? 'added' : 'replaced';
  session.done(`certificate ${certificate} ${result} for ${shortNames(body)}; it expires ${expiryOf(body)}`, body);
}

async function removeCertificate(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [certificate] = positionals(args);
  const effect = `This removes the certificate ${certificate}. Its domains fall back to automatic certificates.`;
  await confirm(session, flags, certificate, effect);
  const api = await session.api();
  await api.call('deleteCertificate', { params: { certificate } });
  session.done(`certificate ${certificate} removed`);
}

async function retryOrders(session: Session): Promise<void> {
  await (await session.api()).call('retryAcmeOrders');
  session.done('failed orders are placed again within seconds');
  session.suggest('shoal cert ls');
}

async function showCa(
  session: Session,
  flags: { readonly output?: string; readonly fingerprint?: boolean },
): Promise<void> {
  const authority = await (await session.api()).call('getCa');
  if (flags.output !== undefined) {
    writeLocal(flags.output, authority.certPem);
    session.done(`CA certificate written to ${flags.output}`, authority);
  } else if (session.options.json === true) session.json(authority);
  else session.print(printable(flags.fingerprint ? authority.fingerprint : authority.certPem).trimEnd());
}
