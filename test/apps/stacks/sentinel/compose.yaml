services:
  redis-master:
    image: redis:7.0.15
    restart: unless-stopped
    command: redis-server --appendonly yes --replica-announce-ip redis-master
    volumes:
      - master-data:/data

  redis-replica:
    image: redis:7.0.15
    restart: unless-stopped
    command: redis-server --appendonly yes --replica-announce-ip redis-replica --replicaof redis-master 6379
    volumes:
      - replica-data:/data
    depends_on:
      - redis-master

  sentinel:
    image: redis:7.0.15
    restart: unless-stopped
    command: redis-sentinel /etc/redis/sentinel.conf
    volumes:
      - ./sentinel.conf:/etc/redis/sentinel.conf
    depends_on:
      - redis-master
      - redis-replica
    deploy:
      replicas: 3

volumes:
  master-data:
  replica-data:
