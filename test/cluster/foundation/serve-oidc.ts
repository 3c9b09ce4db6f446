import { text } from 'node:stream/consumers';
import { startOidcProvider } from '../../framework/oidc-provider.ts';

// Runs an OpenID Connect provider in a test host until standard input is closed, and prints its URL. Argument: the redirect URI.

const account = { sub: 'one', email: 'sue@example.com', email_verified: true };
using provider = await startOidcProvider(process.argv[2] ?? '', () => account);
process.stdout.write(`issuer ${provider.issuer}\n`);
await text(process.stdin);
