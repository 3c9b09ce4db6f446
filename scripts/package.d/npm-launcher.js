#!/usr/bin/env node
// Starts the CLI from its npm package.
import tls from 'node:tls';

if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(`error: shoal needs Node.js 26 or later, but this is ${process.version}`);
  console.error('next: upgrade Node.js, or use a shoal-cli archive, which includes it');
  process.exit(1);
}
// Trusts the machine's certificate authorities, as bin/shoal does.
tls.setDefaultCACertificates([...tls.getCACertificates(), ...tls.getCACertificates('system')]);
await import('./dist/shoal.js');
