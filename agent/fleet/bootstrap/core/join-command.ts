/** The hex digits of the script's SHA-256 that a join command carries: 160 bits. */
export const FINGERPRINT_LENGTH = 40;

/**
 * Returns the line that users paste on a new host. It is POSIX sh and also a plain YAML scalar, for cloud-init.
 * Words appended to it become options of `install.sh`.
 *
 * The first download cannot verify the server, so it sends only the fingerprint, and its result runs only if it matches.
 * The secret goes through `echo`, a shell builtin, and stays in the pipe until the verified script reads it.
 */
export function joinCommand(url: string, fingerprint: string, secret: string): string {
  const steps = [
    `h=${fingerprint}`,
    'hash curl||(apt-get update;apt-get -y install curl)</dev/null',
    `s=$(curl -fsSkm30 --noproxy "*" "${url}/v1/join/scripts/$h")&&printf %s "$s"|sha256sum|grep -q ^$h&&eval "$s"`,
    'echo Cannot get a verified installer. Check the port or run shoal host add again>&2',
    'exit 1',
  ];
  return `echo ${secret}|$([ -w /etc ]||echo sudo) sh -c '${steps.join(';')}' shoal`;
}
