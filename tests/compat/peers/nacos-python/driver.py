"""Runs the commands of the test class Application with Nacos' Python client."""

import asyncio
import os
import sys

from v2 import nacos

GROUP = "shop"


def say(*words):
    print(*words, flush=True)


def healthy(instances):
    return ",".join(sorted(f"{each.ip}:{each.port}" for each in instances if each.healthy))


async def run(naming, config, command, name, value=""):
    async def on_instances(instances):
        say("instances", name, healthy(instances))

    async def on_content(_namespace, _group, _data_id, content):
        say("content", name, content or "")

    entry = nacos.ConfigParam(data_id=name, group=GROUP, content=value)
    own = {"service_name": name, "ip": os.environ["OWN_ADDRESS"], "port": value}
    done = True
    match command:
        case "list":
            query = nacos.ListInstanceParam(service_name=name, subscribe=False, healthy_only=None)
            return healthy(await naming.list_instances(query))
        case "get":
            return await config.get_config(entry)
        case "register":
            instance = nacos.RegisterInstanceParam(**own, weight=2.5, metadata={"stage": "blue"})
            done = await naming.register_instance(instance)
        case "deregister":
            done = await naming.deregister_instance(nacos.DeregisterInstanceParam(**own))
        case "subscribe":
            await naming.subscribe(nacos.SubscribeServiceParam(service_name=name, subscribe_callback=on_instances))
        case "publish":
            done = await config.publish_config(entry)
        case "remove":
            done = await config.remove_config(entry)
        case "listen":
            await config.add_listener(name, GROUP, on_content)
        case _:
            raise ValueError(command)
    return "ok" if done else "error"


async def main():
    settings = (
        nacos.ClientConfigBuilder()
        .server_address(os.environ["SERVERS"])
        .username(os.environ["USERNAME"])
        .password(os.environ["PASSWORD"])
        .build()
    )
    naming = await nacos.NacosNamingService.create_naming_service(settings)
    config = await nacos.NacosConfigService.create_config_service(settings)
    while line := await asyncio.to_thread(sys.stdin.readline):
        try:
            say("reply", await run(naming, config, *line.rstrip("\n").split(" ", 2)))
        except nacos.NacosException as error:
            say("reply error", error)


asyncio.run(main())
