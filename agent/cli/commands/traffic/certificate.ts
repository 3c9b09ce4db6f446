import type { Command } from 'commander';
import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readText, writeLocal } from '../../local-file.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatDuration, printable } from '../../view/format.ts';
import { fieldLines } from '../../view/table.ts';

interface AcmeFlags {
  readonly email?: string;
  readonly directory?: string;
  readonly caFile?: string;
}

const PEM_MAX_BYTES = 32 * 1024;
/** The list shows this many of a certificate's names. */
const NAMES_SHOWN = 3;

const SOURCES = `
Every route with a host name gets a certificate, from the first of these sources:
  shoal cert add NAME --cert FILE --key FILE   A certificate that you upload
  shoal cert acme enable --email ADDRESS       Let's Encrypt, for public names
  shoal cert ca export                         The mesh's own CA, which clients must trust`;

export const certificateCommands: CommandModule = {
  add(program, handle) {
    const cert = program.command('cert').description('Manage TLS certificates').addHelpText('after', SOURCES);
    addCert(cert, handle);
    addAcme(cert.command('acme').description("Get certificates from Let's Encrypt or another ACME server"), handle);
    const ca = cert.command('ca').description("Use the mesh's own certificate authority");
    handle(
      ca
        .command('export')
        .description("Print the CA's certificate, for clients to trust")
        .option('-o, --output <file>', 'Write the certificate to a local file'),
      exportCa,
    );
    handle(ca.command('fingerprint').description("Print the CA's fingerprint, for shoal login"), printFingerprint);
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
      .command('add')
      .description('Upload a certificate, or replace the upload with this name')
      .argument('<name>')
      .requiredOption('--cert <file>', 'The certificate, followed by its intermediate certificates (PEM)')
      .requiredOption('--key <file>', "Its private key, without a passphrase (PEM; '-' for stdin)"),
    addCertificate,
  );
  handle(
    withConfirmFlags(cert.command('rm').description('Remove an uploaded certificate').argument('<certificate>')),
    removeCertificate,
  );
}

function addAcme(acme: Command, handle: Handle): void {
  handle(
    acme
      .command('enable')
      .description(
        "Order certificates for public names, and retry failed orders; accepts the provider's terms of service",
      )
      .option('--email <address>', 'Contact address of the account (required the first time)')
      .option('--directory <url>', "Directory URL of the ACME server (default: unchanged, at first Let's Encrypt)")
      .option('--ca-file <file>', 'CA certificate of a private ACME server (PEM)'),
    enableAcme,
  );
  handle(acme.command('disable').description('Stop ordering and renewing ACME certificates'), disableAcme);
  handle(acme.command('show').description('Show the ACME settings'), showAcme);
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
  const api = await session.api();
  const found = await api.call('getCertificate', { params: { certificate: positionals(args)[0].toLowerCase() } });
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

async function addCertificate(
  session: Session,
  flags: { readonly cert: string; readonly key: string },
  args: readonly string[],
): Promise<void> {
  const certificate = parseName(positionals(args)[0], 'certificate');
  if (flags.cert === '-' && flags.key === '-') throw usageError('only one of --cert and --key can be read from stdin');
  const certPem = await readText(session.io.in, flags.cert, PEM_MAX_BYTES);
  const keyPem = await readText(session.io.in, flags.key, PEM_MAX_BYTES);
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

async function enableAcme(session: Session, { email, directory, caFile }: AcmeFlags): Promise<void> {
  const body = {
    isEnabled: true,
    ...(email === undefined ? {} : { email }),
    ...(directory === undefined ? {} : { directory }),
    ...(caFile === undefined ? {} : { caPem: await readText(session.io.in, caFile, PEM_MAX_BYTES) }),
  };
  const api = await session.api();
  if (email === undefined && (await api.call('getAcme')).email === undefined) {
    throw usageError('--email is required the first time', 'shoal cert acme enable --email ADDRESS');
  }
  const settings = await api.call('setAcme', { body });
  session.done(`ACME enabled; this accepts the terms of service of ${new URL(settings.directory).host}`, settings);
  session.suggest('shoal cert ls');
}

async function disableAcme(session: Session): Promise<void> {
  const api = await session.api();
  const settings = await api.call('setAcme', { body: { isEnabled: false } });
  session.done('ACME disabled; existing certificates are served until they expire', settings);
}

async function showAcme(session: Session): Promise<void> {
  const api = await session.api();
  const settings = await api.call('getAcme');
  if (session.options.json === true) return session.json(settings);
  const fields = [
    ['state', settings.isEnabled ? 'enabled' : 'disabled'],
    ['email', settings.email],
    ['directory', settings.directory],
    ['ca', settings.caPem === undefined ? '' : 'custom'],
    ['updated', settings.updatedAt === undefined ? '' : `${settings.updatedAt} by ${settings.updatedBy}`],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

async function exportCa(session: Session, { output }: { readonly output?: string }): Promise<void> {
  const api = await session.api();
  const authority = await api.call('getCa');
  if (output !== undefined) {
    writeLocal(output, authority.certPem);
    session.done(`CA certificate written to ${output}`, authority);
  } else if (session.options.json === true) session.json(authority);
  else session.print(printable(authority.certPem).trimEnd());
}

async function printFingerprint(session: Session): Promise<void> {
  const { fingerprint } = await (await session.api()).call('getCa');
  if (session.options.json === true) session.json({ fingerprint });
  else session.print(printable(fingerprint));
}
