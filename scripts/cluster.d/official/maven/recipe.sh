# shellcheck shell=bash disable=SC2034 # debian_image_build reads CONFIG
# Also stands in for eclipse-temurin. Maven downloads from Debian's repository, so a project must name those plugin versions.
debian_add default-jdk-headless maven libmaven-{compiler,jar,resources}-plugin-java libsurefire-java
rm -rf usr/lib/jvm/*/jmods
ln -s /usr/lib/jvm/default-java/bin/java /usr/share/maven/bin/mvn usr/local/bin
cat >etc/maven/settings.xml <<'XML'
<settings>
  <mirrors><mirror><id>debian</id><mirrorOf>*</mirrorOf><url>file:///usr/share/maven-repo</url></mirror></mirrors>
</settings>
XML
CONFIG='{"Cmd": ["mvn"], "Env": ["JAVA_HOME=/usr/lib/jvm/default-java"]}'
