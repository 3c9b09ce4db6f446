/** Messages about git repositories and build contexts. */
export const buildSource = {
  'build-source.invalid-url':
    'The git URL is not valid. Use https://HOST/PATH or git@HOST:PATH. Do not put a login in an HTTP(S) URL: store it as a token.',
  'build-source.closed-to-containers':
    "{host} is a host of this mesh, and its containers cannot connect to port {port}. Check that the server is running, or ask a mesh admin to open the port for docker0 in the host's firewall.",
  'build-source.offline': 'Cannot resolve {host}. {hint}',
  'build-source.unknown-host': 'Cannot resolve {host}. Check the git URL and the DNS settings of the hosts.',
  'build-source.wrong-login':
    'Cannot log in to {url}. Use a deploy key with an SSH URL, and a token or no login with an HTTP(S) URL.',
  'build-source.redirect':
    '{url} redirects to another address, which builds do not follow. Use the current clone URL, which usually ends in ".git".',
  'build-source.host-key':
    'The SSH host key of {url} has changed or cannot be saved. If you expect a change, remove the old key from {file} on each host.',
  'build-source.commit-gone':
    '{url} does not have the commit. Its branch may have been deleted or force-pushed. Build a current branch or tag.',
  'build-source.denied':
    '{url} does not exist, or access was denied. Check the URL, and that the token or deploy key can read the repository.',
  'build-source.fetch-failed': 'Cannot read {url} ({reason}). Check that the hosts can reach the git server.',
  'build-source.timeout': '{url} did not respond in time. Check that the hosts can reach the git server.',
  'build-source.git-failed': 'git cannot read the commit ({reason}). Check the repository with "git fsck".',
  'build-source.git-missing':
    'Builds need git, ssh and prlimit, and one of them is not installed. Run install.sh on the host again.',
  'build-source.repository-too-large':
    'The repository needs more than {max} of disk space. Raise the disk limit of the build, or free up space on the host.',
  'build-source.too-complex':
    'The repository has too many files, refs or submodules, or git needs too much memory for it. Upload a checkout with "shoal build DIR" instead.',
  'build-source.submodules-skipped':
    'Submodules are not checked out, so these directories are empty: {paths}; to check them out, use shoal stack deploy --submodules or shoal build set --submodules',
  'build-source.submodule': 'Submodule "{path}": {reason}',
  'build-source.unsafe-path': 'The commit contains the unsafe path "{path}". Remove it from the repository.',
  'build-source.bad-link':
    '"{path}" uses a symbolic link that is broken or leads out of the source. Replace the link with a copy of its target.',
  'build-source.no-context': 'The context directory "{path}" does not exist. Check the context of the build.',
  'build-source.no-dockerfile':
    'The source has no file "{path}". Set the path of the Dockerfile, or build with a base image and scripts.',
  'build-source.context-too-large': 'The build context is larger than {max}. Exclude files with .dockerignore.',
  'build-source.too-many-files': 'The build context has more than {max} files. Exclude some with .dockerignore.',
  'build-source.file-too-large': '"{path}" is larger than {maxBytes} bytes. Shorten it.',
  'build-source.file-changed': '"{path}" changed while it was read. Try again, or exclude it with .dockerignore.',
  'build-source.ignore-too-long':
    'The patterns in .dockerignore have more than {max} characters. Combine them with wildcards.',
  'build-source.ignore-invalid': 'The pattern "{pattern}" in .dockerignore is not valid. Check its brackets.',
  'build-source.too-many-uploads': 'Stack "{stack}" has too many uploads in progress. Try again when one has finished.',
  'build-source.upload-gone': 'The uploaded build context is no longer available. Upload it again.',
  'build-source.upload-invalid': 'The uploaded build context is not a complete .tar.gz file. Upload it again.',
  'build-source.project-too-large':
    'The Compose file refers to too many files of the repository, or more than {max}. Copy large files into an image instead.',
  'build-source.outside-repository':
    'Service "{service}": {field} is outside the repository. Use a relative path inside it, or a submodule.',
  'build-source.unsupported-setting':
    'Service "{service}": builds from git do not support {field}. Remove it, or push the image yourself and set "image".',
  'build-source.invalid-setting':
    'Service "{service}": {field} is too long, or contains a name that is not valid. Correct it in the Compose file.',
  'build-source.lfs-failed': 'Cannot fetch the Git LFS file "{path}". {reason}',
  'build-source.lfs-missing': 'The server does not offer its content. Upload it with "git lfs push".',
  'build-source.lfs-corrupt': 'Its size or hash differs from that in the commit. Upload it again.',
  'build-source.lfs-status':
    '{host} responded with status {status}. Check that Git LFS is enabled there, and that the login can read the file. A server in .lfsconfig gets no login.',
  'build-source.lfs-invalid':
    "The response is not valid, has too many redirects, or leads from HTTPS to HTTP. Check the server's LFS settings and its public URL.",
  'build-source.lfs-connection':
    'The download failed ({code}). Check that the hosts can reach the LFS server and its storage.',
  'build-source.lfs-config':
    'The URL in .lfsconfig is not supported. Use an HTTP(S) URL without a login, or remove it.',
  'build-source.lfs-pointer':
    'The Git LFS pointer "{path}" is damaged or needs an extension. Commit the file again, or exclude it with .dockerignore.',
} as const;
