/** Messages about sources that have no Dockerfile. */
export const detect = {
  'detect.nothing':
    'The source has no Dockerfile, and its language was not detected. Add a Dockerfile, or one of package.json, requirements.txt, pyproject.toml, go.mod, composer.json, index.php, pom.xml, build.gradle and index.html.',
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
  'detect.no-build': 'The service has no build.',
  'detect.invalid-patterns': 'Write up to {max} variable names, or prefixes such as VITE_*.',
} as const;
