/** English templates for the messages about route policies, in `agent/traffic/ingress`. */
export const policies = {
  'policies.path-outside':
    'The route serves only {prefix}, so no request has the path {path}. Give the whole path as it is in the URL.',
  'policies.path-repeated': 'There are two policies for {path}. Merge them into one.',
  'policies.too-large': 'The policies of a route can take {limitKib} KiB. Shorten their lists, headers or pages.',
  'policies.range-invalid':
    '"{text}" is not an address or a range. Use a value such as 192.0.2.7, 10.0.0.0/8 or 2001:db8::/32.',
  'policies.user-repeated': 'The user {name} is listed twice. Remove one of the two.',
  'policies.password-required': 'The user {name} has no password on this route yet. Give a password or its hash.',
  'policies.password-and-hash': 'The user {name} has both a password and a hash. Remove one of the two.',
  'policies.password-invalid':
    'The password of {name} is longer than {max} bytes or contains a NUL character. Choose another.',
  'policies.too-many-passwords': 'One request can set {max} passwords. Give hashes from `htpasswd -nB` for the others.',
  'policies.hash-invalid':
    'The password hash of {name} is not supported. Use bcrypt with a cost of at most {cost}, as from `htpasswd -nB {name}`. In a Compose file, write each $ as $$.',
  'policies.header-reserved': 'The proxy manages the header {name}, so a policy cannot set it. Remove it.',
  'policies.header-hidden': 'The value of the header {name} is a placeholder for a hidden value. Give the real one.',
  'policies.redirect-invalid':
    '"{to}" is not a target for a redirect. Use a URL, a host name or a path, such as https://example.com, example.com or /new.',
  'policies.redirect-loop':
    'The redirect to {to} would lead to itself. Choose a target outside the path of the policy.',
  'policies.redirect-https':
    'The redirect to {to} would lead to itself. To redirect to HTTPS, set redirectHttps on the route, or use shoal route add --redirect-https',
  'policies.team-needs-name':
    'Team sign-in needs a route with a host name, because its cookie is valid for one name. Use a route such as shop.example.com:8080.',
  'policies.auth-app-not-found':
    'The authentication app {stack}/{app} does not exist in the team of this route. Deploy it first.',
  'policies.client-hidden':
    "{app} runs in host network mode, so through the route {route} on another host it sees a private address instead of the client's; do not let it trust private addresses, or turn off host mode.",
  'policies.bypassed':
    'The access policy of the route {route} can be bypassed: {way} reaches port {port} of {app} without it; {advice}',
  'policies.close-with': 'to close it, run {command}',
  'policies.close-by-hand': 'remove that way in, or protect it too.',
  'policies.nothing-to-close':
    'The route {route} has no access rule that could be bypassed. Give it one first, such as a password.',
  'policies.cannot-close':
    'The route {route} has too many policies to take these rules. Remove that route, or some of its policies.',
  'policies.name-not-served':
    'The automatic name of {app} is not served, because the routes {first} and {second} have different access rules for its port. Give them the same rules, give this route an access rule of its own, or remove it.',
  'policies.own-address-rule':
    'The Compose file of {app} shows a rule about client addresses, which the route {route} hides, so give the route an allow list, or read X-Forwarded-For and set x-shoal.checkAccessRules to false.',
  'policies.own-proxy-rule':
    'The Compose file of {app} shows an access rule that the route {route} does not apply, so give the route an access policy, or set x-shoal.checkAccessRules to false.',
  'policies.trusts-everyone':
    'The trusted proxy range {range} is so wide that visitors can claim any address, and so pass the address lists and rate limits of routes; a mesh admin should list only the load balancers, with shoal setting set ingress --trusted-proxy.',
  'policies.trusts-containers':
    'The trusted proxy range {range} includes addresses from which containers connect, so they can claim any address, and pass the address lists and rate limits of routes; a mesh admin should list only the load balancers, with shoal setting set ingress --trusted-proxy.',
  'policies.way-macvlan': 'the macvlan network {name}',
  'policies.way-route': 'the route {route}',
  'policies.way-published': 'the published port {port}',
  'policies.way-host-network': "the host's network",
  'policies.no-sign-in': '{host} does not use team sign-in. Open the page again.',
  'policies.not-in-team': '{user} is not a member of the team that owns {host}. Ask an admin of that team to add you.',
} as const;
