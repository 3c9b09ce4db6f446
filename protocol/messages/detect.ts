/** Messages about sources that have no Dockerfile. */
export const detect = {
  'detect.nothing':
    'The source has no Dockerfile, and its language was not detected. Add a Dockerfile, or one of package.json, requirements.txt, pyproject.toml, go.mod, composer.json, index.php, pom.xml, build.gradle, Gemfile and index.html.',
  'detect.elsewhere':
    'The root of the source has no Dockerfile, and its language was not detected. To build {paths}, set the context directory or the Dockerfile of the build. For a stack, set them under "build" in compose.yaml.',
  'detect.other-language':
    'The source has no Dockerfile, and Shoal cannot generate one for a project with {path}. Add a Dockerfile.',
  'detect.no-start':
    'Detected {language}, but no command that starts the app. Add a file named Procfile with a line such as "web: {example}".',
  'detect.invalid-file':
    '{path} is not valid {format}, or is larger than {maxKib} KiB. Correct it, or add a Dockerfile.',
  'detect.invalid-version': 'Cannot read the version "{version}" in {path}. Write a version such as {example}.',
  'detect.invalid-procfile':
    'Cannot read line {line} of the Procfile. Write up to {max} lines of the form "NAME: COMMAND", each with a different name.',
  'detect.link': '{path} is a symbolic link. Replace it with a copy of its target, or add a Dockerfile.',
  'detect.too-long':
    'The generated Dockerfile would have more than {max} characters. Move long commands to a script, or add a Dockerfile.',
  'detect.not-needed': 'This build has its own Dockerfile or base image, so Shoal generates no Dockerfile for it.',
  'detect.no-stack': 'Stack "{stack}" does not exist yet. Save the settings first.',
  'detect.variables-passed':
    'The build gets {names} as arguments. The image shows their values, and a change builds it again.',
  'detect.variables-withheld':
    'The build does not get {names}, because an image shows its arguments; read a secret with RUN --mount=type=secret,id=NAME, or name a public value in build.args.',
  'detect.variables-unpassed':
    'A Dockerfile declares ARG {names}, but its build does not get the value that the stack has. Name it in build.args of the Compose file, or in build.secrets if it is secret.',
  'detect.secret-unset':
    'The build uses {names}, and the stack has no such secret or variable, so store each with a command such as: shoal secret set {stack}/{name}',
  'detect.secret-undeclared':
    'The build uses {names}, and gets no such secret; add each to build.secrets, and define it under the top-level secrets, for example with "environment: {name}".',
  'detect.secret-unmounted':
    'The build uses {name}, but its Dockerfile mounts no secret; start the step that needs it with: RUN --mount=type=secret,id={name} and read the file /run/secrets/{name}',
  'detect.rails-secret':
    'Rails needs SECRET_KEY_BASE, so this deploy stores a random value. To keep the sessions of an app that ran elsewhere, set SECRET_KEY_BASE or RAILS_MASTER_KEY first.',
  'detect.no-build': 'The service has no build.',
  'detect.invalid-patterns': 'Write up to {max} variable names, or prefixes such as VITE_*.',
} as const;
