import { signal } from '@preact/signals';
import { render } from 'preact';
import './banner.css';
import { type HostPower, type PowerRequest, powerEvents } from './power-events.ts';

// The development server adds this banner to the console's page. It is not part of the product.

const hosts = signal<readonly HostPower[]>([]);

function PowerSwitch({ host: { name, isOn, isLastMember } }: { readonly host: HostPower }) {
  const request: PowerRequest = { name, isOn: !isOn };
  return (
    <button
      type="button"
      role="switch"
      aria-checked={isOn}
      aria-label={name}
      disabled={isLastMember}
      title={isLastMember ? 'One member must stay on to serve the console' : `Switch ${name} ${isOn ? 'off' : 'on'}`}
      onClick={() => import.meta.hot?.send(powerEvents.switch, request)}
    >
      {name} <b>{isOn ? 'on' : 'off'}</b>
    </button>
  );
}

function Banner() {
  const serving = hosts.value.find(({ isServing }) => isServing);
  return (
    <section class="simulation-banner" aria-label="Simulation" lang="en">
      <p>
        <b>This mesh is simulated.</b> No container runs, and nothing is saved.
        {serving && ` ${serving.name} serves the API.`}
      </p>
      <span>Switch a host off or on:</span>
      {hosts.value.map((host) => (
        <PowerSwitch key={host.name} host={host} />
      ))}
    </section>
  );
}

import.meta.hot?.on(powerEvents.hosts, (list: readonly HostPower[]) => {
  hosts.value = list;
});
import.meta.hot?.send(powerEvents.list);
const root = document.getElementById('simulation');
if (root !== null) render(<Banner />, root);
