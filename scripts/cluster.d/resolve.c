// usage: resolve NAME     Prints the addresses of NAME, one per line. The image test/musl:1 links it with musl.
#include <netdb.h>
#include <stdio.h>

int main(int argc, char **argv) {
  // Asks for IPv4 and IPv6 addresses together, as most programs do.
  struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM}, *found;
  char address[64];
  if (argc != 2) {
    fputs("usage: resolve NAME\n", stderr);
    return 2;
  }
  int error = getaddrinfo(argv[1], NULL, &hints, &found);
  if (error != 0) {
    fprintf(stderr, "resolve: %s: %s\n", argv[1], gai_strerror(error));
    return 1;
  }
  for (; found != NULL; found = found->ai_next) {
    getnameinfo(found->ai_addr, found->ai_addrlen, address, sizeof address, NULL, 0, NI_NUMERICHOST);
    puts(address);
  }
  return 0;
}
