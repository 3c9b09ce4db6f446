/** The messages between the banner and the development server. They use the WebSocket of Vite's live reload. */
export const powerEvents = {
  /** The banner asks for the hosts. */
  list: 'shoal:list-hosts',
  /** The banner sends a `PowerRequest`. */
  switch: 'shoal:switch-host',
  /** The server sends a `HostPower` for each host. */
  hosts: 'shoal:hosts',
} as const;

export interface PowerRequest {
  readonly name: string;
  readonly isOn: boolean;
}

export interface HostPower extends PowerRequest {
  /** True for the member whose API the console uses. */
  readonly isServing: boolean;
  /** True for the only member that is on. It stays on, because a worker cannot serve the console. */
  readonly isLastMember: boolean;
}
