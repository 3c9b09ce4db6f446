import {
  AS_APP_USER,
  buildStep,
  COPY,
  type DetectOptions,
  declareArgs,
  from,
  type LanguagePlan,
} from '../instructions.ts';
import { existing, pathsLike, type SourceFiles, textsLike } from '../source-files.ts';

/** Only the releases with long-term support have maintained images. */
const LTS = [8, 11, 17, 21, 25];
const DEFAULT_VERSION = 21;
const DECLARED_VERSION =
  /(?:<(?:java\.version|(?:maven\.compiler\.)?(?:release|source|target))>|JavaLanguageVersion\.of\(|jvmToolchain\(|JavaVersion\.VERSION_|sourceCompatibility ?= ?["']?)(?:1[._])?(\d\d?)\b/;

/** Plans a Maven or Gradle project. */
export function planJava(files: SourceFiles, options: DetectOptions, command?: string): LanguagePlan | undefined {
  const [manifest] = existing(
    files,
    'pom.xml',
    'build.gradle',
    'build.gradle.kts',
    'settings.gradle',
    'settings.gradle.kts',
  );
  if (manifest === undefined) return undefined;
  const isMaven = manifest === 'pom.xml';
  const text = `${files.get(manifest)}\n${textsLike(files, isMaven ? /\/pom\.xml$/ : /\/build\.gradle/)}`;
  const version = javaVersion(files, text);
  const wrapper = isMaven ? 'mvnw' : 'gradlew';
  const hasWrapper =
    files.has(wrapper) && pathsLike(files, /\/wrapper\/(maven-wrapper\.properties|gradle-wrapper\.jar)$/).length > 0;
  const [program, image] = isMaven ? ['mvn', `maven:3-eclipse-temurin-${version}`] : ['gradle', `gradle:jdk${version}`];
  const { task = 'assemble', link, start } = packaging(text, isMaven);
  const goals = isMaven ? '--batch-mode -DskipTests package' : `--no-daemon --gradle-user-home /cache ${task}`;
  return {
    language: 'java',
    lines: [
      ...from(hasWrapper ? `eclipse-temurin:${version}-jdk` : image, options, 'build'),
      ...declareArgs(options),
      'WORKDIR /app',
      'COPY . .',
      // A wrapper that was committed on Windows has the wrong line endings and mode.
      hasWrapper && `RUN sed -i 's/\\r$//' ${wrapper} && chmod +x ${wrapper}`,
      buildStep(
        options,
        `${hasWrapper ? `./${wrapper}` : program} ${goals}`,
        `--mount=type=cache,target=${isMaven ? '/root/.m2' : '/cache'},sharing=locked `,
      ),
      command === undefined && link,
      '',
      ...from(`eclipse-temurin:${version}-jre`, options),
      ...AS_APP_USER,
      `${COPY} --from=build /app .`,
    ],
    port: 8_080,
    start,
  };
}

function javaVersion(files: SourceFiles, buildFiles: string): number {
  const found =
    /^java\.runtime\.version ?= ?(?:1\.)?(\d\d?)/m.exec(files.get('system.properties') ?? '') ??
    /(?:^|-)(?:1\.)?(\d\d?)\b/.exec(files.get('.java-version') ?? '') ??
    DECLARED_VERSION.exec(buildFiles);
  const wanted = Number(found?.[1] ?? DEFAULT_VERSION);
  // A Gradle toolchain accepts no other version.
  return /JavaLanguageVersion|jvmToolchain/.test(buildFiles) ? wanted : (LTS.find((each) => each >= wanted) ?? wanted);
}

/** Returns the Gradle task, the step that gives its result a fixed name, and the start command. */
function packaging(text: string, isMaven: boolean): { task?: string; link?: string; start?: string } {
  const link = [
    '# The largest archive is the one that includes the dependencies.',
    `RUN ln -sf "$(ls -S ${isMaven ? 'target/*.[jw]ar */target/*.[jw]ar' : 'build/libs/*.[jw]ar */build/libs/*.[jw]ar'} 2>/dev/null | head -n 1)" app.jar`,
  ].join('\n');
  if (text.includes('io.quarkus'))
    return {
      start: `java $JAVA_OPTS -Dquarkus.http.port=$PORT -jar ${isMaven ? 'target' : 'build'}/quarkus-app/quarkus-run.jar`,
    };
  if (/springframework\.boot|spring[.-]boot/.test(text))
    return { link, start: 'java $JAVA_OPTS -Dserver.port=$PORT -jar app.jar' };
  if (!isMaven && text.includes('mainClass'))
    return {
      task: 'installDist',
      link: `RUN ln -sf "$(find . -path '*/build/install/*/bin/*' ! -name '*.bat' | head -n 1)" start-app`,
      start: '/app/start-app',
    };
  return /mainClass|Main-Class/.test(text) ? { link, start: 'java $JAVA_OPTS -jar app.jar' } : {};
}
