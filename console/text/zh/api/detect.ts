import type { detect as english } from '../../../../protocol/messages/detect.ts';

export const detect: Record<keyof typeof english, string> = {
  'detect.nothing':
    '源代码中没有 Dockerfile，也未能识别其语言。请添加 Dockerfile，或 package.json、requirements.txt、pyproject.toml、go.mod、composer.json、index.php、pom.xml、build.gradle、Gemfile、index.html 之一。',
  'detect.elsewhere':
    '源代码根目录中没有 Dockerfile，也未能识别其语言。如需构建 {paths}，请设置构建的上下文目录或 Dockerfile。对于堆栈，请在 compose.yaml 的“build”下设置。',
  'detect.other-language': '源代码中没有 Dockerfile，Shoal 无法为包含 {path} 的项目生成。请添加 Dockerfile。',
  'detect.no-start':
    '已识别为 {language}，但找不到应用的启动命令。请添加名为 Procfile 的文件，内容例如“web: {example}”。',
  'detect.invalid-file': '{path} 不是有效的 {format}，或超过 {maxKib} KiB。请修正该文件，或添加 Dockerfile。',
  'detect.invalid-version': '无法解析 {path} 中的版本“{version}”。请填写类似 {example} 的版本。',
  'detect.invalid-procfile': '无法解析 Procfile 第 {line} 行。最多可写 {max} 行，格式为“名称: 命令”，名称不能重复。',
  'detect.link': '{path} 是符号链接。请将其替换为目标文件的副本，或添加 Dockerfile。',
  'detect.too-long': '生成的 Dockerfile 将超过 {max} 个字符。请将较长的命令移到脚本中，或添加 Dockerfile。',
  'detect.not-needed': '此构建有自己的 Dockerfile 或基础镜像，因此 Shoal 不会为其生成 Dockerfile。',
  'detect.no-stack': '堆栈“{stack}”尚不存在。请先保存设置。',
  'detect.variables-passed': '构建会以参数形式获得 {names}。其值在镜像中可见，修改后将重新构建。',
  'detect.variables-withheld':
    '构建不会获得 {names}，因为镜像会暴露其参数；请用 RUN --mount=type=secret,id=NAME 读取密钥，或在 build.args 中写明公开的值。',
  'detect.variables-unpassed':
    'Dockerfile 声明了 ARG {names}，但构建不会获得堆栈中的同名值。请将其写入 Compose 文件的 build.args；如果是机密，请写入 build.secrets。',
  'detect.secret-unset':
    '构建使用了 {names}，但堆栈没有同名的密钥或变量；请逐个保存，例如：shoal secret set {stack}/{name}',
  'detect.secret-undeclared':
    '构建使用了 {names}，但不会获得这些密钥；请将其加入 build.secrets，并在顶层 secrets 中定义，例如“environment: {name}”。',
  'detect.secret-unmounted':
    '构建使用了 {name}，但其 Dockerfile 没有挂载任何密钥；请在需要它的步骤开头写 RUN --mount=type=secret,id={name}，并读取文件 /run/secrets/{name}',
  'detect.rails-secret':
    'Rails 需要 SECRET_KEY_BASE，因此本次部署会保存一个随机值。若要保留应用在别处运行时的会话，请先设置 SECRET_KEY_BASE 或 RAILS_MASTER_KEY。',
  'detect.no-build': '该服务没有 build。',
  'detect.invalid-patterns': '最多可填写 {max} 个变量名或前缀（如 VITE_*）。',
};
