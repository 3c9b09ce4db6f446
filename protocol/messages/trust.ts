/** English templates for the messages about HTTPS and key rotation. */
export const trust = {
  'trust.host-not-local':
    'Plain HTTP is served only for localhost and names under .localhost. Use HTTPS for any other name.',
  'trust.cross-origin': 'Requests from a page on another origin are not allowed.',
  'trust.expected-loopback':
    'expected a loopback address such as 127.0.0.1:7420. Other machines use HTTPS: see SHOAL_HTTPS_LISTEN',
  'trust.listen-failed':
    'Cannot start the HTTPS server: {reason}. Set SHOAL_HTTPS_LISTEN to another address, or to "off".',
  'trust.ca-replaced': "The mesh's CA was replaced. Clients must trust the new one",
  'trust.key-missing': 'This host has not received the new mesh key yet. Try again, or check "shoal mesh key show".',
  'trust.key-not-shared': 'No other member could store the new mesh key. Check "shoal host ls", then try again.',
  'trust.key-rotated': 'The mesh key was rotated',
  'trust.key-rotated-again':
    'The mesh key is being rotated again, because an evicted host may have received it during a partition',
  'trust.too-many-keys': 'The mesh key cannot be rotated more than {max} times.',
  'trust.key-rotation-started': 'A rotation of the mesh key was started',
  'trust.waiting-for-key': 'waiting for a member that has the new key',
  'trust.records-left': '{count} {count|record|records} left',
  'trust.records-pending':
    'Records that still use an older key: {count}. Shoal re-encrypts them once two members have the key, and their operations have ended.',
  'trust.hosts-pending': 'These members receive the key when they return: {hosts}',
} as const;
