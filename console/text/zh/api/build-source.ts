export const buildSource = {
  'build-source.invalid-url':
    'Git 地址无效。请使用 https://HOST/PATH 或 git@HOST:PATH。请勿在 HTTP(S) 地址中包含登录信息，应将其保存为令牌。',
  'build-source.closed-to-containers':
    '{host} 是此 mesh 的主机，其上的容器无法连接端口 {port}。请确认服务器正在运行，或请 mesh 管理员在主机防火墙中为 docker0 开放该端口。',
  'build-source.offline': '无法解析 {host}。{hint}',
  'build-source.unknown-host': '无法解析 {host}。请检查 Git 地址和主机的 DNS 设置。',
  'build-source.wrong-login': '无法登录 {url}。SSH 地址请使用部署密钥，HTTP(S) 地址请使用令牌或不登录。',
  'build-source.redirect': '{url} 重定向到了其他地址，构建不会跟随。请使用当前的克隆地址，通常以“.git”结尾。',
  'build-source.host-key':
    '{url} 的 SSH 主机密钥已更改或无法保存。如果更改符合预期，请在每台主机上从 {file} 删除旧密钥。',
  'build-source.commit-gone': '{url} 中没有该提交，其分支可能已被删除或强制推送。请构建现有的分支或标签。',
  'build-source.denied': '{url} 不存在或拒绝访问。请检查地址，并确认令牌或部署密钥可以读取该仓库。',
  'build-source.fetch-failed': '无法读取 {url}（{reason}）。请确认主机可以访问 Git 服务器。',
  'build-source.timeout': '{url} 响应超时。请确认主机可以访问 Git 服务器。',
  'build-source.git-failed': 'git 无法读取该提交（{reason}）。请用“git fsck”检查仓库。',
  'build-source.git-missing': '构建需要 git、ssh 和 prlimit，其中有程序尚未安装。请在该主机上重新运行 install.sh。',
  'build-source.repository-too-large': '仓库需要超过 {max} 的磁盘空间。请提高构建的磁盘上限，或释放主机空间。',
  'build-source.too-complex':
    '仓库的文件、引用或子模块过多，或 git 所需内存过大。请改用“shoal build DIR”上传检出的目录。',
  'build-source.submodules-skipped':
    '未检出子模块，因此这些目录为空：{paths}；如需检出，请使用 shoal stack deploy --submodules 或 shoal build set --submodules',
  'build-source.submodule': '子模块“{path}”：{reason}',
  'build-source.unsafe-path': '提交包含不安全的路径“{path}”。请将其从仓库中删除。',
  'build-source.bad-link': '“{path}”使用了无效或指向源码之外的符号链接。请用目标的副本替换该链接。',
  'build-source.no-context': '上下文目录“{path}”不存在。请检查构建的上下文。',
  'build-source.no-dockerfile': '源码中没有文件“{path}”。请设置 Dockerfile 的路径，或使用基础镜像和脚本构建。',
  'build-source.context-too-large': '构建上下文超过 {max}。请用 .dockerignore 排除文件。',
  'build-source.too-many-files': '构建上下文的文件超过 {max} 个。请用 .dockerignore 排除部分文件。',
  'build-source.file-too-large': '“{path}”超过 {maxBytes} 字节。请缩短它。',
  'build-source.file-changed': '“{path}”在读取时发生了变化。请重试，或用 .dockerignore 排除它。',
  'build-source.ignore-too-long': '.dockerignore 中的模式超过 {max} 个字符。请用通配符合并它们。',
  'build-source.ignore-invalid': '.dockerignore 中的模式“{pattern}”无效。请检查方括号。',
  'build-source.too-many-uploads': '堆栈“{stack}”正在进行的上传过多。请在某个上传完成后重试。',
  'build-source.upload-gone': '上传的构建上下文已不可用。请重新上传。',
  'build-source.upload-invalid': '上传的构建上下文不是完整的 .tar.gz 文件。请重新上传。',
  'build-source.project-too-large': 'Compose 文件引用的仓库文件过多，或超过 {max}。请改为将大文件复制到镜像中。',
  'build-source.outside-repository': '服务“{service}”：{field} 位于仓库之外。请使用仓库内的相对路径或子模块。',
  'build-source.unsupported-setting':
    '服务“{service}”：从 git 构建不支持 {field}。请将其删除，或自行推送镜像并设置“image”。',
  'build-source.invalid-setting': '服务“{service}”：{field} 过长或包含无效名称。请在 Compose 文件中更正。',
  'build-source.lfs-failed': '无法获取 Git LFS 文件“{path}”。{reason}',
  'build-source.lfs-missing': '服务器未提供其内容。请使用“git lfs push”上传。',
  'build-source.lfs-corrupt': '其大小或哈希与提交中记录的不一致。请重新上传。',
  'build-source.lfs-status':
    '{host} 返回了状态码 {status}。请检查该服务器是否启用了 Git LFS，以及登录信息能否读取该文件。.lfsconfig 中指定的服务器不会收到登录信息。',
  'build-source.lfs-invalid':
    '响应无效、重定向次数过多，或从 HTTPS 跳转到了 HTTP。请检查服务器的 LFS 设置及其公开 URL。',
  'build-source.lfs-connection': '下载失败（{code}）。请检查主机能否访问 LFS 服务器及其存储。',
  'build-source.lfs-config': '不支持 .lfsconfig 中的 URL。请使用不含登录信息的 HTTP(S) URL，或将其删除。',
  'build-source.lfs-pointer': 'Git LFS 指针“{path}”已损坏或需要扩展。请重新提交该文件，或通过 .dockerignore 将其排除。',
};
