import { language } from './text.ts';

const en = {
  description:
    "Saves the container's files and command. Volumes, mounted secrets and config files, and the app's environment are left out. The container keeps running.",
  warning: 'Everyone who can pull the image can read the command, and any password that the app has written to a file.',
  image: 'Image',
  imageHint: 'REPOSITORY:TAG in the mesh. An existing tag is moved to the new image.',
  saved: 'Saved so far:',
  uploadDescription: 'Replaces a file of the same name. Only a file in a volume outlasts the container.',
  path: 'Path in the container',
  pathHint: 'A directory, or the full name of the file, such as /www/uploads/logo.svg.',
};

const zh: typeof en = {
  description: '保存容器的文件和命令。不包含卷、挂载的密钥和配置文件，以及应用的环境变量。容器会继续运行。',
  warning: '能拉取该镜像的人都能读到命令，以及应用写入文件的任何密码。',
  image: '镜像',
  imageHint: '网格中的 REPOSITORY:TAG。已有的标签会指向新镜像。',
  saved: '已保存：',
  uploadDescription: '同名文件会被替换。只有卷中的文件在容器被替换后仍会保留。',
  path: '容器内的路径',
  pathHint: '目录，或文件的完整路径，例如 /www/uploads/logo.svg。',
};

/** Works like `t`, for the dialogs that save a container as an image and upload a file to it, which are not part of the first load. */
export const commitText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
