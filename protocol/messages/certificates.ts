/** English templates for the messages of `agent/traffic/certificates`. */
export const certificates = {
  // Timeline events
  'certificates.weak-signature': 'one of its certificates is signed with {algorithm}',
  'certificates.not-loadable':
    'The proxy cannot load this chain: {reason}. It needs signatures with SHA-256 or better, and RSA keys of at least 2,048 bits. Ask your CA for a new chain.',
  'certificates.uploaded': 'Certificate {name} was uploaded',
  'certificates.deleted': 'Certificate {name} was deleted',
  'certificates.acme-retried': 'Retried the failed ACME orders',
  'certificates.authority-created': "The mesh's certificate authority was created",
  'certificates.authority-renewed':
    "The mesh's certificate authority was renewed until {notAfter}. It has the same key, so clients still trust it",
  'certificates.authority-conflict':
    'Both sides of a partition created a certificate authority. The older one, {winner}, replaces {losers}. If you exported the newer one, run `shoal cert ca` again',
  'certificates.issued': '{issuer} issued a certificate for {name}, valid until {notAfter}',
  'certificates.order-failed':
    'The certificate order for {name} failed and will be retried at {nextAttemptAt}. {reason}',
  // Requests
  'certificates.not-found': 'Certificate "{name}" does not exist.',
  'certificates.upload-not-found':
    'There is no uploaded certificate named "{name}". Automatic certificates are deleted after their routes are removed.',
  'certificates.too-many-uploads':
    'The mesh already has {max} uploaded certificates, which is the limit. Delete one first.',
  'certificates.not-ready': 'This member has not synced its certificates yet. Try again in a few seconds.',
  // Validation of a certificate and its key
  'certificates.invalid': 'Cannot use the certificate.',
  'certificates.not-a-certificate': 'expected one or more certificates in PEM format',
  'certificates.not-a-key': 'expected a private key in PEM format, without a passphrase',
  'certificates.key-unsupported': 'the key must be RSA with {min} to {max} bits, or ECDSA with P-256, P-384 or P-521',
  'certificates.key-mismatch': 'the private key does not match the first certificate in the chain',
  'certificates.no-names': 'the certificate has no DNS names in its Subject Alternative Name extension',
  'certificates.too-many-names': 'the certificate has more than {max} names',
  'certificates.expired': 'the certificate is not valid after {notAfter}',
  'certificates.not-yet-valid': 'the certificate is not valid before {notBefore}',
  // The last error of an ACME order
  'certificates.acme-unreachable': 'Cannot reach the ACME server at {directory}: {reason}',
  'certificates.acme-timeout': 'The ACME server at {directory} did not complete the order in time.',
  'certificates.acme-refused': 'The ACME server refused the order: {reason}',
  'certificates.acme-unusable': 'The ACME server returned an unusable certificate: {reason}.',
  'certificates.acme-wrong-name': 'The ACME server returned a certificate for other names: {names}.',
  'certificates.challenge-not-offered': 'The ACME server does not offer the {challengeType} challenge.',
  'certificates.caa-forbids':
    'A CAA record forbids this CA to issue a certificate for {name}. Allow the CA in that record. The server reported: {reason}',
  'certificates.dns-challenge-failed':
    'The ACME server could not validate the TXT record for {name}. Check that its DNS zone is delegated and that port 53 of the name servers is open. The server reported: {reason}',
  'certificates.provider-failed': 'The DNS provider did not publish the challenge in {dnsZone}. {reason}',
  'certificates.provider-not-updated': 'No member has updated the DNS zone. That needs a majority of the hosts.',
  'certificates.not-propagated': 'These name servers did not answer with the TXT record {record}: {servers}.',
  'certificates.two-reasons': '{first} Also: {second}',
  'certificates.challenge-failed':
    'The ACME server could not validate {name}. Check that the name resolves to an ingress host and that port 80 is open. The server reported: {reason}',
  // Why a name has no trusted certificate
  'certificates.uses-mesh-ca':
    "The certificate is from the mesh's CA, which browsers do not trust by default. {reason}",
  'certificates.order-pending':
    'A trusted certificate is being ordered, which usually takes less than a minute. `shoal route ls` shows the error if it fails.',
  'certificates.renewal-failed': 'The certificate expires at {notAfter}, and its renewal has failed. {reason}',
  'certificates.acme-needed': 'For a trusted one, run `shoal setting set acme --email ADDRESS`.',
  'certificates.private-name':
    'Public CAs do not issue certificates for private or reserved names. Use a public name, or give clients the output of `shoal cert ca`.',
  'certificates.wildcard-needs-dns-zone':
    'A trusted wildcard certificate needs a DNS zone that Shoal can write to. Add one with `shoal dns set {domain}`.',
  'certificates.wildcard-needs-cname':
    'A trusted wildcard certificate needs a DNS zone that Shoal can write to. Add a DNS zone for {domain}, or make sure that _acme-challenge.{domain} is a CNAME to _acme-challenge.{dnsZone}.',
} as const;
