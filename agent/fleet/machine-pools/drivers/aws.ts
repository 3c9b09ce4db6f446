import { listOf, privateFile, type Request, run, serveDriver } from './serve-driver.ts';

interface Instance {
  readonly InstanceId: string;
  readonly Tags: readonly { readonly Key: string; readonly Value: string }[];
}

/** The request goes through a file, because `aws` reads an argument that starts with `file://` from the disk. */
function ec2(action: string, { settings }: Request<'region'>, input: object, ...args: string[]) {
  // Before version 2.13, aws ignores this variable.
  const endpoint = process.env.AWS_ENDPOINT_URL ? [`--endpoint-url=${process.env.AWS_ENDPOINT_URL}`] : [];
  const file = `--cli-input-json=file://${privateFile(JSON.stringify(input))}`;
  return JSON.parse(
    run('aws', ['ec2', action, `--region=${settings.region}`, '--output=json', file, ...endpoint, ...args]),
  );
}

serveDriver({
  required: ['region', 'image', 'type'],
  optional: ['subnet', 'security-group', 'ssh-key', 'launch-template'],
  list(request) {
    const Filters = [
      ...Object.entries(request.tags).map(([key, value]) => ({ Name: `tag:${key}`, Values: [value] })),
      { Name: 'instance-state-name', Values: ['pending', 'running', 'stopping', 'stopped'] },
    ];
    const found: { Reservations: { Instances: Instance[] }[] } = ec2('describe-instances', request, { Filters });
    return found.Reservations.flatMap(({ Instances }) => Instances).map(({ InstanceId, Tags }) => ({
      id: InstanceId,
      name: Tags.find(({ Key }) => Key === 'shoal-machine')?.Value ?? InstanceId,
    }));
  },
  create(request) {
    const { settings, name, tags, userData } = request;
    const Tags = Object.entries({ ...tags, Name: name, 'shoal-machine': name }).map(([Key, Value]) => ({ Key, Value }));
    const created = ec2('run-instances', request, {
      ImageId: settings.image,
      InstanceType: settings.type,
      MinCount: 1,
      MaxCount: 1,
      // With it, the retries of aws create no second instance.
      ClientToken: name,
      UserData: userData,
      TagSpecifications: [{ ResourceType: 'instance', Tags }],
      // Keeps containers from reading the user data, and the credentials of the instance's role.
      MetadataOptions: { HttpTokens: 'required', HttpPutResponseHopLimit: 1 },
      SubnetId: settings.subnet,
      KeyName: settings['ssh-key'],
      SecurityGroupIds: settings['security-group'] && listOf(settings['security-group']),
      LaunchTemplate: settings['launch-template'] && { LaunchTemplateName: settings['launch-template'] },
    });
    return created.Instances[0].InstanceId;
  },
  delete(request) {
    // Recent versions require this one as an argument.
    ec2('terminate-instances', request, {}, '--instance-ids', request.id);
  },
});
