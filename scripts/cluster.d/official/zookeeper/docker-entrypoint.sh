#!/bin/sh
# Configures a member of an ensemble from ZOO_MY_ID and ZOO_SERVERS, and runs it.
set -eu
chown -R zookeeper /data /datalog /logs /conf
# shellcheck disable=SC2086 # one word per server
[ -f /conf/zoo.cfg ] || printf '%s\n' dataDir=/data dataLogDir=/datalog tickTime=2000 initLimit=5 syncLimit=2 admin.enableServer=false \
  $ZOO_SERVERS >/conf/zoo.cfg
[ -f /data/myid ] || echo "$ZOO_MY_ID" >/data/myid
exec gosu zookeeper java -Xmx256m -XX:TieredStopAtLevel=1 -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar \
  org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
