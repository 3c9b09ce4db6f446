/** English templates for the messages of `agent/inspection/ssh`. */
export const ssh = {
  'ssh.key-added': 'SSH key {id} was added ({fingerprint})',
  'ssh.key-revoked': 'SSH key {id} was revoked',
  'ssh.host-key-rotated': 'The SSH host key was replaced',
  'ssh.key-exists': 'This SSH key is already registered. Revoke it first, or use another key.',
  'ssh.too-many-keys': 'You already have {max} SSH keys, which is the limit. Revoke one first.',
  'ssh.key-not-found': 'SSH key {id} does not exist.',
  'ssh.key-invalid':
    'Expected one OpenSSH public key, as in ~/.ssh/id_ed25519.pub. Use Ed25519, ECDSA, or RSA with at least {bits} bits.',
  'ssh.host-key-not-ready': 'The SSH host key has not reached this member yet. Try again.',
  'ssh.listen-failed': 'Cannot start the SSH server: {reason}. Set SHOAL_SSH_LISTEN to another address, or to "off".',
  'ssh.access-changed': 'Your access was revoked or changed. Connect again.',
  'ssh.target-not-found':
    'No running container matches "{target}". Use STACK/APP/REPLICA, STACK.APP.REPLICA or a name from shoal ps.',
  'ssh.request-invalid':
    'The sidecar name is not valid, or the command is too long. Send long scripts on standard input.',
  'ssh.shell-lost': 'The connection to the container was lost. Connect again.',
  'ssh.own-ports-only': 'Only ports of the container itself can be forwarded. Use localhost as the destination.',
  'ssh.port-closed': 'Cannot connect to port {port} of {container}. Check that the app listens on it.',
} as const;
