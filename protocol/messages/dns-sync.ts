/** English templates for the DNS zones that Shoal keeps up to date at a DNS provider. */
export const dnsSync = {
  'dns-sync.server-invalid': 'RFC 2136 needs the primary server as HOST, HOST:PORT or [IPV6]:PORT.',
  'dns-sync.secret-invalid': 'The TSIG secret must be base64. Give only the secret, not the whole key file.',
  'dns-sync.no-majority':
    'The records at the DNS provider do not change while half of the hosts or more cannot be reached. Start those hosts. If one is lost for good, remove it and lose its volumes: shoal host rm HOST',
  'dns-sync.no-addresses':
    'No ingress host has an address for visitors, so the records stay as they are. Check the hosts with: shoal route hosts',
  'dns-sync.conflict':
    '{name} already has the record "{type} {value}", which Shoal did not create and will not change. Delete it at your DNS provider to let Shoal manage the name.',
  'dns-sync.other-mesh':
    'The records of {name} belong to the mesh {mesh}. If this mesh replaces that one, run: shoal dns set {zone} --take-over {mesh}',
  'dns-sync.delegated':
    '{name} is answered by other name servers, because {delegation} has NS records. Delete them, or add {delegation} as a DNS zone of its own.',
  'dns-sync.name-refused': 'The records of {name} were not changed. {reason}',
  'dns-sync.more-problems': '{count} more {count|name has|names have} a problem.',
  'dns-sync.unreachable': '{server} cannot be reached ({reason}). Check the server and the network.',
  'dns-sync.invalid-response': '{server} did not send a complete and valid list of records, so Shoal changed nothing.',
  'dns-sync.transfer-refused':
    "{server} refused to transfer the DNS zone {zone}. Check the key's name ({keyName}), algorithm and secret, and allow the key to transfer and update the DNS zone.",
  'dns-sync.update-refused': '{server} refused the update ({reason}). Check what the key {keyName} may update.',
  'dns-sync.program-missing':
    '{program} is not installed on this host. Run the installer again, or install the package bind9-dnsutils (bind-utils with dnf).',
  'dns-sync.rate-limited': '{server} has received too many requests. Shoal waits for as long as it asks.',
  'dns-sync.change-refused': 'Cloudflare refused the change ({reason}).',
  'dns-sync.token-refused':
    'Cloudflare refused the API token ({reason}). It needs the permissions Zone Read and DNS Edit for the DNS zone.',
  'dns-sync.zone-unknown':
    'The API token gives access to no Cloudflare zone that contains {zone}. Check the name, and the DNS zones of the token.',
} as const;
