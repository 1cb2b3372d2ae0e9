"""How a request reaches the server.

Every request goes through httpx, because applications configure, mock and instrument its clients, and catch its errors.

    _clients      the clients of httpx, and their settings
    _pools        their transports, which keep the connections of each process and event loop
    _background   keeps the requests of an asyncio worker from waiting for its handlers
    _hangup       ends a waiting pop without losing its response
    _requests     sends the requests of a worker
    _request_log  keeps those out of the application's log
"""
