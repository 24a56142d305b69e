// Fails in the way that its first argument names. The tests find the expected lines by their markers: // <- name
#include <atomic>
#include <cassert>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <vector>
#include <sys/syscall.h>
#include <unistd.h>

static std::mutex mutex;
static std::condition_variable work;
static int waiting = 0;
static int shared_counter = 0;
static void *volatile sink;

static void say(const char *text, long number) {
  std::printf("%s %ld\n", text, number);
  std::fflush(stdout);
}

__attribute__((noinline)) static void write_to_null(int index) {
  int *volatile nowhere = nullptr;
  *nowhere = index;  // <- segfault
}

__attribute__((noinline)) static void wait_for_work() {
  std::unique_lock lock(mutex);
  ++waiting;
  work.notify_all();
  work.wait(lock, [] { return false; });
}

/// Thread 7 of 20 fails once the others wait.
static void segfault() {
  std::vector<std::thread> threads;
  for (int index = 1; index <= 20; ++index) {
    threads.emplace_back([index] {
      if (index != 7) {
        wait_for_work();
      }
      {
        std::unique_lock lock(mutex);
        work.wait(lock, [] { return waiting == 19; });
      }
      say("thread 7 is", syscall(SYS_gettid));
      write_to_null(index);
    });
  }
  for (auto &thread : threads) {
    thread.join();
  }
}

__attribute__((noinline)) static void give_up() {
  std::abort();  // <- abort
}

__attribute__((noinline)) static void check_size(int size) {
  assert(size > 0 && "a size is positive");  // <- assert
}

__attribute__((noinline)) static void load_settings() {
  throw std::runtime_error("no settings in /nowhere");  // <- terminate
}

__attribute__((noinline)) static int descend(int depth) {
  volatile char frame[4096];
  frame[depth % 4096] = static_cast<char>(depth);
  return descend(depth + 1) + frame[0];  // <- stack-overflow
}

__attribute__((noinline)) static void free_twice() {
  void *block = std::malloc(100);
  sink = block;
  std::free(block);
  std::free(sink);  // <- double-free
}

__attribute__((noinline)) static void forget_block() {
  sink = std::malloc(1234);  // <- leak
  sink = nullptr;
}

__attribute__((noinline)) static void count_unlocked() {
  for (int round = 0; round < 1000; ++round) {
    ++shared_counter;  // <- race
  }
}

static void race() {
  std::thread first(count_unlocked), second(count_unlocked);
  first.join();
  second.join();
}

__attribute__((noinline)) static void overflow_sum(int start) {
  volatile int largest = 2147483647;
  largest = largest + start;  // <- overflow
}

static std::mutex left, right;
static std::atomic<int> holders{0};

static void hold_until_both_do() {
  ++holders;
  while (holders < 2) {
    std::this_thread::yield();
  }
}

__attribute__((noinline)) static void lock_left_first() {
  std::lock_guard one(left);
  hold_until_both_do();
  std::lock_guard two(right);  // <- deadlock
}

__attribute__((noinline)) static void lock_right_first() {
  std::lock_guard one(right);
  hold_until_both_do();
  std::lock_guard two(left);  // <- deadlock-main
}

static void deadlock() {
  std::thread other(lock_left_first);
  say("deadlock in", getpid());
  lock_right_first();
  other.join();
}

/// Takes the locks in conflicting order without a deadlock. ThreadSanitizer reports it all the same.
static void lock_order() {
  holders = 1;
  std::thread(lock_left_first).join();
  holders = 1;
  lock_right_first();
}

__attribute__((noinline)) static void refuse_stop() {
  std::signal(SIGTERM, SIG_IGN);
  say("refusing, pid", getpid());
  while (true) {
    pause();  // <- refuse-stop
  }
}

static volatile std::sig_atomic_t stop_wanted = 0;

static volatile std::sig_atomic_t overflow_wanted = 0;

static void serve() {
  std::signal(SIGTERM, [](int) { stop_wanted = 1; });
  std::signal(SIGUSR1, [](int) { overflow_wanted = 1; });
  say("serving, pid", getpid());
  while (!stop_wanted) {
    usleep(1000);
    if (overflow_wanted) {
      overflow_wanted = 0;
      overflow_sum(1);
      say("overflown", 1);
    }
  }
}

int main(int argc, char **argv) {
  const struct { const char *name; void (*run)(); } ways[] = {
      {"segfault", segfault}, {"abort", give_up}, {"assert", [] { check_size(-1); }}, {"terminate", load_settings},
      {"stack-overflow", [] { std::exit(descend(0)); }}, {"double-free", free_twice}, {"leak", forget_block}, {"race", race},
      {"overflow", [] { overflow_sum(1); }}, {"deadlock", deadlock}, {"lock-order", lock_order}, {"refuse-stop", refuse_stop}, {"serve", serve},
  };
  for (int argument = 1; argument < argc; ++argument) {
    bool known = false;
    for (const auto &way : ways) {
      if (std::strcmp(way.name, argv[argument]) == 0) {
        known = true;
        way.run();
      }
    }
    if (!known) {
      std::fprintf(stderr, "unknown way to fail: %s\n", argv[argument]);
      return 2;
    }
  }
  return 0;
}
