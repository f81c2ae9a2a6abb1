/**
 * A NestJS microservice and its client, which set nothing but the brokers' addresses. The decorators are
 * applied by hand, so that this runs without a compiler.
 */
import "reflect-metadata";
import { Controller, Module } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ClientKafka, EventPattern, MessagePattern, Transport } from "@nestjs/microservices";
import { firstValueFrom } from "rxjs";

let onEvent;
const event = new Promise((resolve) => (onEvent = resolve));

class MathController {
  sum({ numbers }) {
    return numbers.reduce((total, number) => total + number, 0);
  }

  created({ state }) {
    onEvent(state);
  }
}

function decorate(decorator, name) {
  const { prototype } = MathController;
  decorator(prototype, name, Object.getOwnPropertyDescriptor(prototype, name));
}

decorate(MessagePattern("math.sum"), "sum");
decorate(EventPattern("order.created"), "created");
Controller()(MathController);
function AppModule() {}
Module({ controllers: [MathController] })(AppModule);

const options = { client: { brokers: process.argv.slice(2) } };
const app = await NestFactory.createMicroservice(AppModule, {
  transport: Transport.KAFKA,
  options,
});
await app.listen();

const client = new ClientKafka(options);
client.subscribeToResponseOf("math.sum");
await client.connect();
const sum = await firstValueFrom(client.send("math.sum", { numbers: [1, 2, 3] }));
await firstValueFrom(client.emit("order.created", { state: "paid" }));
console.log(`sum ${sum}, event ${await event}`);
await Promise.all([client.close(), app.close()]);
