/** Messages about how a Compose project maps to a stack. A `why-` message is the reason for ignoring or refusing a key. */
export const mapping = {
  'mapping.refused': 'Not supported. {reason}',
  'mapping.ignored': 'Ignored: {reason}',
  'mapping.unknown-key': 'Unknown key. Remove it, or start its name with "x-".',
  'mapping.misspelled-key': 'Unknown key. Did you mean "{key}"?',
  'mapping.extension-misplaced': 'Put x-shoal directly under a service or a top-level volume, or at the top level.',
  'mapping.expected-mapping': 'Expected a mapping of keys to values.',
  'mapping.expected-text': 'Expected a single value, not a list or a mapping.',
  'mapping.expected': 'This value is invalid or not supported. Use a value such as: {example}',
  'mapping.out-of-range': 'Shoal cannot use this value: {field} {problem}.',
  'mapping.too-many': 'There are too many entries. The maximum is {max}.',
  'mapping.pids-limited': 'Every container has a process limit, so set a number if it needs more than {max}.',
  'mapping.reduced': 'Reduced to the maximum of {max}.',
  'mapping.no-services': 'There is no service to deploy. Add one, or activate a profile.',
  'mapping.undefined': '"{name}" is not among the active {section}.',
  'mapping.invalid-image': '"{image}" is not a valid image name. Check that its variables are set.',
  'mapping.unknown-template':
    'Shoal does not expand this template; use one of these placeholders, without functions: {names}.',
  'mapping.volume-template':
    'Shoal cannot expand this template here. To give each replica its own data, use a local volume with .Task.Slot in its name.',
  'mapping.volume-per-replica': 'Each replica keeps its own data in the volume "{volume}".',
  'mapping.path-template': 'Each replica mounts {path} with the template expanded.',
  'mapping.job': 'This service is a job: it runs to completion.',
  'mapping.job-disabled': 'This job has 0 replicas, so it is not deployed, and no service waits for it.',
  'mapping.sidecar-order':
    'These services share a network, so they start together, without waiting for a health check.',
  'mapping.bridge': "The service joins the stack's default network instead of Docker's bridge.",
  'mapping.macvlan': 'A macvlan network needs driver_opts.parent, and subnet and ip_range under ipam.config.',
  'mapping.ping': 'Some builds of ping fail without the capability NET_RAW, so add it to cap_add, or use nc or curl.',
  'mapping.resolv-conf':
    '/etc/resolv.conf is read-only; if the service rewrites it, as VPN clients do, mount a file of your own there.',
  'mapping.link-alias': '"{alias}" resolves for every service that shares a network with {target}.',
  'mapping.link-ambiguous':
    '"{alias}" also names another service on the network, so it may not reach {target} unless you use a unique alias.',
  'mapping.port-range': 'Shoal publishes {port}, the first port of the range.',
  'mapping.many-ports':
    'The service has more than {max} ports, so its port ranges are published only on the hosts where it runs.',
  'mapping.file-unreadable': 'Cannot read {path}. Check that it exists and is a regular file.',
  'mapping.file-too-large': '{path} is larger than {max}. Put it in the image, or mount its directory.',
  'mapping.files-too-large': "The stack's files are larger than {max} in total. Put some of them in images.",
  'mapping.service-files': 'A service can have {count} files of {max} in total. Put some of them in the image.',
  'mapping.variable-unset': 'The variable {name} is not set.',
  'mapping.private-file':
    'A private file keeps its mode {mode}, with the owner {owner}. If the service cannot read it, make it readable for all.',
  'mapping.default-access':
    'Every user in the container can read this, whatever the mode and owner of the file. To restrict it, set mode and uid in the service.',
  'mapping.no-content': 'There is no content. Set file, environment or external.',
  'mapping.external-config': 'This config is read from the secret "{name}" in the stack.',
  'mapping.volume-name':
    'Volume "{volume}" belongs to this stack. Another stack that uses the name gets its own volume.',
  'mapping.shipped-file':
    '{path} is shipped as a read-only file, owned by root unless it is private. Edits arrive with a deploy.',
  'mapping.shipped-writable':
    '{path} is shipped as a writable file. Each replica keeps its own copy until you change the file or its host fails, even briefly.',
  'mapping.separate-files':
    '{path} is mounted several times, and a write to one copy is not visible in the others, so mount its directory or add :ro.',
  'mapping.shipped-directory':
    '{path} is shipped as a read-only directory with {count} {count|file|files}. Links become copies, and empty directories are left out.',
  'mapping.merged-directory':
    "{path} contains other mounts, so its files are mounted one by one, and the image's other files there stay visible.",
  'mapping.missing-path':
    '{path} does not exist, so it becomes the volume "{volume}"; if it should be a file, create it first.',
  'mapping.seeded':
    '{path} becomes the volume "{volume}". A deploy copies your changes to it, unless the app has changed your files.',
  'mapping.seeded-read-only':
    '{path} is too large to ship, or does not consist of regular files, so it becomes the volume "{volume}" and its services run on one host.',
  'mapping.nested-path':
    '{path} and {parent} become separate copies, so a write to one is not visible in the other; to share data, mount the same path.',
  'mapping.adopted-path': '{path} was adopted, and is the volume {volume}',
  'mapping.data-path': '{path} is a path on the host, so the app stays on one host. Nothing is copied there.',
  'mapping.host-path-created': 'If {path} is missing on the host, it is created as a directory.',
  'mapping.route-flag': 'Invalid route "{text}". Use APP=NAME:PORT with one of these apps: {services}.',
  'mapping.traefik-route': 'This Traefik rule becomes the route {route}, on ports 80 and 443 of the ingress.',
  'mapping.traefik-tls-route': 'This Traefik rule becomes the route {route}, on port 443 of the ingress.',
  'mapping.traefik-path-policy':
    'Unlike in Traefik, the policy for {path} on {host} does not cover longer names such as {path}2, so give those their own rules.',
  'mapping.route-replaced':
    'Another route for the same address replaces this one, and needs the same policies: {reason}',
  'mapping.traefik-rule':
    'No route is created: a Traefik rule must have a valid Host, and at most a PathPrefix, so add a route with --route or x-shoal.',
  'mapping.traefik-port':
    'No route is created: the labels name no plain HTTP port of this service, so add a route with --route or x-shoal.',
  'mapping.traefik-guarded':
    'No route is created: Shoal cannot apply {names}, which may restrict access, so add a route with an access policy to x-shoal.routes.',
  'mapping.traefik-private':
    'No route is created: Traefik may not serve this rule to everyone, so add a route with an access policy to x-shoal.routes.',
  'mapping.address-rule':
    "{source} may admit or refuse clients by their address. But the ingress serves {ways}, so this service would see a private address for every client. Choose one: (1) Publish a TCP port other than 80 and 443, which keeps the address. (2) Give each route an allow policy in x-shoal.routes, or remove Traefik and let the ingress apply its labels. (3) Make the service read the client's address from X-Forwarded-For, or from the PROXY protocol on a TLS route, and set x-shoal.checkAccessRules to false.",
  'mapping.address-range':
    'On {ways}, every client has a private address, so the range in {source} may admit everyone; give the route an allow policy, or set x-shoal.checkAccessRules to false.',
  'mapping.proxy-rule':
    '{source} may restrict access to this service, but {ways} would serve it without that rule. Choose one: (1) Give each route an access policy in x-shoal.routes. (2) Route the name to the proxy that applies the rule. (3) To serve it to everyone, set x-shoal.checkAccessRules to false.',
  'mapping.bound-port-routed':
    'This port is published only on {address}, but the route {route} serves it to everyone; to restrict that, give the route a policy in x-shoal.routes.',
  'mapping.search-ended':
    'The mounted files are too large to search them all for access rules and fixed addresses, so check them yourself.',
  'mapping.file-not-searched':
    '{path} is too large to search for access rules and fixed addresses, so check it yourself.',
  'mapping.traefik-extras': 'The route does not apply this Traefik middleware: {names}.',
  'mapping.traefik-left':
    'Shoal creates no route from this rule, because "{proxy}" gets the requests for {host}. Through the Docker socket, it sees this service only if both run on the same host.',
  'mapping.proxy-suggestion':
    'The ingress has ports 80 and 443, so to let this service handle TLS itself, add --route {flags* --route } or set x-shoal.routes to [{routes}].',
  'mapping.proxy-tls':
    'TLS connections for {host} are passed through to this port. The service needs its own certificate.',
  'mapping.proxy-replaced':
    'This proxy is replaced when its TLS routes change, so that it orders their certificates. By default, the old container stops first.',
  'mapping.proxy-http': 'HTTP requests for {host}, including ACME challenges, go to this port.',
  'mapping.socket':
    'Through the Docker socket, this service controls all containers on its own host, including those of other stacks, and sees none on other hosts.',
  'mapping.why-internal-ports':
    'Docker publishes no port of a service that is only on internal networks; to serve it, add another network, or a route in x-shoal.routes.',
  'mapping.why-http3': 'The ingress passes only TCP through, so clients use HTTP/2 in place of HTTP/3.',
  'mapping.why-ingress-port': "The ingress needs this port of the host for the service's TLS routes.",
  'mapping.why-address-unused':
    'Shoal assigns container addresses, and found no use of {address} in the stack; if an image or an outside client uses it, change that to the name "{service}" or a published port.',
  'mapping.why-address-used':
    'Shoal assigns container addresses, but {address} is used in {sources}. Use the name "{service}" there, and remove ipv4_address.',
  'mapping.why-no-option': 'Shoal has no equivalent option. Remove the key if the service works without it.',
  'mapping.why-plugins': "Shoal does not run Docker's plugins, providers or template drivers.",
  'mapping.why-addresses': "Shoal assigns addresses from each host's subnet, so connect to services by name.",
  'mapping.why-own-network': 'Shoal configures the network between hosts itself.',
  'mapping.why-one-interface': 'A container has one interface for all its networks.',
  'mapping.why-ipv6': 'The container network uses only IPv4.',
  'mapping.why-metadata': 'It is only descriptive, and Shoal does not store it.',
  'mapping.why-development': 'It applies only to local development with Docker Compose.',
  'mapping.why-pull': 'Shoal resolves the tag when you deploy, and each host pulls that image if it needs it.',
  'mapping.why-external-links': "Join the other stack's network as an external network instead.",
  'mapping.why-volumes-from': 'Mount a named volume in both services instead.',
  'mapping.why-hooks': 'Shoal has no lifecycle hooks. Use the entrypoint, or a job with depends_on.',
  'mapping.why-windows': 'It applies only to Windows containers.',
  'mapping.why-resources':
    'Shoal manages cgroups and out-of-memory priorities itself, so use cpus, mem_limit and mem_reservation.',
  'mapping.why-build-output': 'Shoal pushes only the image, and only to the mesh.',
  'mapping.why-build': 'Build and push this image yourself, and name it in image.',
  'mapping.why-build-secret': 'Set it on the mount in the Dockerfile, as with Docker Compose.',
  'mapping.invalid-secret-id':
    'The target of a build secret is its id in the Dockerfile, not a path. Write a name such as npm_token.',
  'mapping.why-rollback': 'A rollback has no settings of its own.',
  'mapping.why-failure': 'A rollout pauses or rolls back when a replica fails.',
  'mapping.why-start-interval': 'Shoal decides how often to check a starting container.',
  'mapping.why-logs': 'Shoal stores and rotates container logs itself; to send them elsewhere, use log forwarding.',
  'mapping.why-gpus':
    'A service can have one device request, for NVIDIA GPUs with the capabilities gpu, compute or utility.',
  'mapping.why-roles': 'Shoal has no managers or workers, so every host matches; select hosts with node.labels.',
  'mapping.why-job-replicas': 'This service is a job, which runs exactly one container.',
  'mapping.why-job-condition':
    '"{service}" is a job. A deploy cannot wait for a job\'s health check, or for a scheduled run.',
  'mapping.why-global': 'A global service has one replica on every host.',
  'mapping.why-global-seed':
    'A global service has a volume on every host, and those cannot be seeded. Mount a small directory with :ro, or use a named volume.',
  'mapping.why-global-volume':
    'A global service cannot share a local volume with a service that is not global. Use NFS or an absolute path.',
  'mapping.why-volume-driver':
    'The options of the local driver must describe an NFS share with an address, or a plain bind. For other storage, use a volume plugin or a path on the host.',
  'mapping.why-network-owner': 'A service can share only the network of another active service in its stack.',
  'mapping.why-network-mode': 'It does not apply in network mode {mode}.',
  'mapping.why-sidecar':
    'The service runs as a sidecar of "{service}", whose network, replicas, restart policy and health check apply.',
} as const;
