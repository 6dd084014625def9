/* Prints the result of musl's getaddrinfo: the IPv4 addresses of a name, or why there are none. */
#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>

int main(int count, char **words) {
  struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
  int failed = getaddrinfo(words[count - 1], 0, &hints, &found);
  if (failed) return puts(gai_strerror(failed)), 1;
  for (; found; found = found->ai_next) puts(inet_ntoa(((struct sockaddr_in *)found->ai_addr)->sin_addr));
  return 0;
}
