"""How a request reaches the server.

The public interface exposes httpx: applications configure and mock its clients, and catch its errors. Every request
can therefore go through httpx. A worker's requests usually bypass it, because each would take more processor time than
several short jobs.

    _clients           the clients of httpx, made safe for forks and for several event loops
    _socket_transport  their connections to an embedded server
    _requests          decides whether a worker's request needs httpx, and keeps the connections of those that do not
    _connection        one such connection, on asyncio and h11
    _hangup            ends a waiting pop without losing its response
    _httpx_internals   everything that depends on a private name of httpx or httpcore

aiohttp is no replacement for _connection. It takes the same processor time, and httpx would still be needed. An
application's mock of aiohttp would refuse the worker's requests. Its pool reuses a connection after a hangup, its
connect timeout expires if a handler blocks the event loop, and its lookups wait behind the handlers in the loop's
executor.
"""
