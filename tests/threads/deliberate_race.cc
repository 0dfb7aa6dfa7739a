// Contains a data race, and exits without the sanitizer's exit code, like a node that is killed.
#include <cstdlib>
#include <thread>

int main() {
  volatile int shared = 0;
  std::thread writer([&shared] { shared = 1; });
  shared = 2;
  writer.join();
  std::_Exit(0);
}
