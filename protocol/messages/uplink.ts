/** English templates for the messages about the connections between workers and members. */
export const uplink = {
  'uplink.cut-off':
    'This worker is not connected to a member. Its containers keep running. Check that it can reach the agent port of a member.',
  'uplink.not-connected': 'The worker is not connected to a member. Check its agent with `shoal doctor` on that host.',
  'uplink.refused': 'A worker is not allowed to do this ({what}).',
  'uplink.too-fast': 'The worker has exceeded its rate limit. Try again in a minute.',
  'uplink.no-api': 'It serves no API. Run the command on a full member, or connect to one with `shoal login URL`.',
} as const;
