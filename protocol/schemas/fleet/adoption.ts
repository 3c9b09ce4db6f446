import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, HostIdSchema, Name, OperationIdSchema, Timestamp, VolumeName } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { StackPlan, stackDeployFields } from '../stacks/stack.ts';
import { deployOptions } from '../stacks/stack-options.ts';
import { acceptedRisks } from '../stacks/stack-review.ts';
import { ComposeSource } from '../stacks/stack-source.ts';
import { CopyId, DockerVolumeName } from '../storage/old-copy.ts';

const closed = { additionalProperties: false } as const;
const ITEMS_MAX = 256;
const list = <Item extends Type.TSchema>(item: Item) => Type.Array(item, { maxItems: ITEMS_MAX });
const text = Type.String({ maxLength: 1_024 });
const Path = Type.String({ pattern: '^/', maxLength: 1_024 });
/** The name or ID of something in Docker. It becomes part of a URL path. */
const DockerName = Type.String({ pattern: '^[a-zA-Z0-9][a-zA-Z0-9_.-]*$', maxLength: 255 });

const ServicePort = Type.Object(
  { Protocol: text, TargetPort: Type.Integer(), PublishedPort: Type.Optional(Type.Integer()), PublishMode: text },
  closed,
);

/** A container or a Swarm service outside Shoal, with what it takes to start it again as it was. */
export const OldContainer = Type.Object(
  {
    id: DockerName,
    name: DockerName,
    /** The app that replaces it, if any. */
    app: Type.Optional(AppName),
    isRunning: Type.Boolean(),
    restartPolicy: Type.String({ pattern: '^(no|always|unless-stopped|on-failure(:\\d{1,9})?)$' }),
    stopGraceMs: Type.Integer({ minimum: 0, maximum: 600_000 }),
    ports: list(Type.String({ pattern: '^(tcp|udp)/\\d{1,5}$', description: 'A port of the host, such as tcp/80.' })),
    depth: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: ITEMS_MAX,
        description: 'It stops before those with a lower one, which it may depend on.',
      }),
    ),
    service: Type.Optional(
      Type.Object(
        {
          replicas: Type.Integer({ minimum: 0 }),
          ports: list(ServicePort),
          /** Swarm deletes these with their task, and gives each new task empty ones. */
          anonymousVolumes: list(Type.Object({ name: DockerVolumeName, target: Path }, closed)),
        },
        { ...closed, description: 'Present for a Swarm service.' },
      ),
    ),
  },
  closed,
);
export type OldContainer = Type.Static<typeof OldContainer>;

/** A TCP port on which a container of an app listens. */
export const AppPort = Type.Object({ app: AppName, port: Type.Integer({ minimum: 0, maximum: 65_535 }) });
export type AppPort = Type.Static<typeof AppPort>;

const settings = Type.Record(Type.String({ maxLength: 256 }), Type.String({ maxLength: 4_096 }), {
  maxProperties: ITEMS_MAX,
});

const ProgramSettings = Type.Object(
  { labels: settings, env: settings },
  {
    ...closed,
    description:
      "What other programs on the host, such as a proxy, read from the old container. A team's app keeps these values.",
  },
);
export type ProgramSettings = Type.Static<typeof ProgramSettings>;

/** Keeps an app on the Docker networks that it shares with containers outside Shoal, and behind its old proxy. */
const SharedNetworks = Type.Object(
  {
    app: AppName,
    networks: list(Type.Object({ name: DockerName, aliases: list(text) }, closed)),
    labels: Type.Record(Type.String({ pattern: '^(traefik|caddy)' }), Type.String({ maxLength: 4_096 }), {
      ...closed,
      maxProperties: 32,
      description: 'What the old proxy needs to find the containers.',
    }),
    programSettings: ProgramSettings,
  },
  closed,
);
export type SharedNetworks = Type.Static<typeof SharedNetworks>;

const data = {
  dockerVolume: Type.Optional(DockerVolumeName),
  directory: Type.Optional(Path),
};

const project = {
  hostId: HostIdSchema,
  project: Type.String({ ...DockerName, description: 'The Compose project, Swarm stack, service or container.' }),
  containers: list(OldContainer),
  sharedNetworks: list(SharedNetworks),
  proxy: Type.Optional(
    Type.Object(
      { container: OldContainer, stops: Type.Boolean({ description: 'True if the ingress replaces it now.' }) },
      { ...closed, description: 'What has ports 80 and 443 on the host, if the project is behind it.' },
    ),
  ),
};

export const AdoptionRequest = requestBody(
  'AdoptionRequest',
  {
    ...project,
    compose: ComposeSource,
    mounts: Type.Array(
      Type.Object(
        { app: AppName, sidecar: Type.Optional(Name), replica: Type.Integer({ minimum: 0 }), target: Path, ...data },
        closed,
      ),
      { maxItems: limits.volumesPerStack, description: 'The Docker volume or the directory behind each mount.' },
    ),
    images: list(
      Type.Object(
        {
          app: AppName,
          container: Type.String({ maxLength: 64, description: '`main`, or the name of a sidecar.' }),
          name: Type.String({ maxLength: 512, description: 'As in the Compose file.' }),
          digest: Type.Optional(Type.String({ pattern: '^sha256:[0-9a-f]{64}$' })),
          repository: Type.Optional(
            Type.String({ maxLength: 255, description: "Where it is in the mesh's registry, if it was pushed." }),
          ),
        },
        closed,
      ),
    ),
    autoPorts: deployOptions.autoPorts,
    healthyDeadlineMs: deployOptions.healthyDeadlineMs,
    acceptedRisks,
  },
  '`shoal adopt` builds this from what it reads on the host.',
);
export type AdoptionRequest = Type.Static<typeof AdoptionRequest>;

export const AdoptionPlan = Type.Object(
  {
    ...Type.Pick(StackPlan, ['apps', 'notices', 'risks']).properties,
    /** The names of the images that the mesh cannot get from a registry. They must be pushed to it. */
    missingImages: Type.Array(Type.String()),
  },
  { $id: 'AdoptionPlan' },
);
export type AdoptionPlan = Type.Static<typeof AdoptionPlan>;

const AdoptedVolume = Type.Object({
  name: VolumeName,
  copyId: CopyId,
  isPerReplica: Type.Boolean(),
  /** Present if the image of this app declares the path as a `VOLUME`. */
  image: Type.Optional(Type.Object({ app: AppName, path: Path })),
  dockerName: DockerVolumeName,
  directory: data.directory,
});
export type AdoptedVolume = Type.Static<typeof AdoptedVolume>;

const planned = { ...project, hostName: Name, volumes: Type.Array(AdoptedVolume) };

/** What a stack has replaced. `containers` is empty once they are removed, and the record lasts only for `sharedNetworks`. */
export const AdoptedProject = Type.Object({
  stack: Name,
  /** The operation that made it. */
  id: OperationIdSchema,
  ...planned,
  createdAt: Timestamp,
  downtimeMs: Type.Optional(Type.Integer()),
});
export type AdoptedProject = Type.Static<typeof AdoptedProject>;

/** What a host does about its adoptions. Only that host writes it. */
export const AdoptionHost = Type.Object({
  /** The adoptions whose old containers it keeps stopped. */
  stopped: Type.Array(OperationIdSchema),
  /** Unless it is stopped, the ingress leaves ports 80 and 443 to it. */
  proxy: Type.Optional(Type.Object({ container: OldContainer, isStopped: Type.Boolean() })),
  /** The Docker networks on which adopted apps have running neighbours outside Shoal. */
  networks: Type.Array(DockerName),
  /** The latest old containers that something started again. */
  restarts: Type.Array(Type.Object({ id: OperationIdSchema, container: Type.String(), at: Timestamp })),
});
export type AdoptionHost = Type.Static<typeof AdoptionHost>;

export const Adoption = Type.Object(
  {
    ...Type.Pick(AdoptedProject, ['stack', 'project', 'hostId', 'hostName', 'createdAt', 'downtimeMs']).properties,
    containers: Type.Array(Type.String(), { description: 'The names of the old containers that are kept.' }),
  },
  { $id: 'Adoption' },
);
export type Adoption = Type.Static<typeof Adoption>;

export const adoptionCommands = [
  command('adoption.start', { ...stackDeployFields, adoption: Type.Object(planned) }),
  command('adoption.undo', { stack: Name }),
  command('adoption.finish', { stack: Name }),
] as const;
