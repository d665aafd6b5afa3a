/** Decodes and encodes what Debian's booth sent. Expected values come from the recording and from `dissect.ts`. */
import { describe, expect, test } from 'vitest';
import { assert } from '../../../../core/base/assert.ts';
import { parseAddress, memberIdOfAddress } from '../../../../core/base/address.ts';
import { decodeAnswer } from '../../../../core/ring/wire/decode-answer.ts';
import { decodeDatagram, openDatagram } from '../../../../core/ring/wire/decode-datagram.ts';
import { decodeRequest } from '../../../../core/ring/wire/decode-request.ts';
import {
  encodeAnswer,
  encodeRequest,
  encodeRingMessage,
} from '../../../../core/ring/wire/encode.ts';
import { attributeOf, codesOf, headerOf, ticketOf } from '../../../booth-recording/dissect.ts';
import { keyNames, keys, type Packet } from '../../../booth-recording/model.ts';
import {
  keyNamed,
  recordedPackets,
  recordedRuns,
  recording,
} from '../../../booth-recording/recording.ts';
import { hexOf } from './hex.ts';

const ofKind = (kind: Packet['kind'], packets: readonly Packet[] = recordedPackets) =>
  packets
    .filter((packet) => packet.kind === kind)
    .map(({ hex, key, sender }) => ({
      hex,
      bytes: Buffer.from(hex, 'hex'),
      key: keyNamed(key),
      from: recording.memberIds[sender],
    }));

const macAtEnd = (bytes: Buffer): string => hexOf(bytes.subarray(-24, -4));

const expectedCodes = [
  ...['Stat', 'MIdx Stat', 'HrtB', 'UpdE', 'Revk', 'Revk Admn'],
  ...['RVot', 'RVot Admn', 'RVot TLst', 'RVot Racq', 'RVot Spdn', 'VtFr RVot', 'VtFr LocF'],
  ...['Ack. HrtB', 'Ack. UpdE', 'Ack. Revk', 'RJC! RVot TVld', 'RJC! RVot Outd'],
  ...['CLst', 'Peer', 'CGnt', 'CRvk', 'ASet', 'AGet', 'ADel', 'ALst', 'RLst', 'Rslt'],
  ...['More', 'Pend', 'Over', 'Tidl', 'Redr', 'IArg', 'Fail', 'XPrg', 'APrq', 'NAtr'].map(
    (result) => `Rslt ${result}`,
  ),
];

describe('packets recorded from booth', () => {
  test.each([
    ['with a key', true, [...expectedCodes, 'Rslt Auth']],
    ['without a key', false, expectedCodes],
  ])('every kind of message is recorded %s', (_title, hasKey, expected) => {
    const packets = recordedPackets.filter(({ key }) => (key !== null) === hasKey);
    const found = new Set(packets.map(({ hex }) => codesOf(Buffer.from(hex, 'hex'))));
    expect(expected.filter((codes) => !found.has(codes))).toEqual([]);
  });

  test('datagrams decode and encode to the same bytes', () => {
    for (const { hex, bytes, key } of ofKind('datagram')) {
      const opened = openDatagram(bytes, key);
      assert(opened.ok, `${hex} opens`);
      const { message, sentAt, mac } = opened.value;
      expect(hexOf(encodeRingMessage(message, sentAt, key))).toBe(hex);
      expect(mac, hex).toBe(key === null ? null : macAtEnd(bytes));
    }
  });

  test('datagrams decode to their sender and their fields, also without the key', () => {
    for (const { hex, bytes, key, from } of ofKind('datagram')) {
      const { opts, sentAt } = headerOf(bytes);
      const message = { ...ticketOf(bytes), from, isMarked: false };
      const trailerOffset = key === null ? null : 124;
      expect(decodeDatagram(bytes), hex).toMatchObject({
        value: { opts, sentAt, message, trailerOffset },
      });
      expect(openDatagram(bytes, null), hex).toMatchObject({ value: { message, mac: null } });
    }
  });

  test('requests match the command line, and encode to the same bytes except for trailing zeros', () => {
    for (const { command, packets } of recordedRuns) {
      const words = command.split(' ');
      for (const { hex, bytes, key } of ofKind('request', packets)) {
        const opened = decodeRequest(bytes, key);
        assert(opened.ok, `${hex} decodes`);
        const { request, sentAt, mac } = opened.value;
        const { from, length } = headerOf(bytes);
        const zeros = '00'.repeat(bytes.length - length);
        expect(hexOf(encodeRequest(request, sentAt, key)) + zeros, command).toBe(hex);
        expect(mac, command).toBe(key === null ? null : macAtEnd(bytes));
        expect(request, command).toMatchObject({
          from,
          command: expect.stringContaining(words[1] ?? '?'),
        });
        if (words[0] === 'geostore') expect(request, command).toMatchObject(attributeOf(bytes));
        if ('options' in request) {
          const options = {
            isImmediate: words.includes('-F'),
            isWaitingForCommit: words.includes('-C'),
            isWaiting: words.includes('-w') || words.includes('-C'),
          };
          expect(request, command).toMatchObject({ ticket: words.at(-1), options });
        }
      }
    }
  });

  test('answers contain what the client printed, and encode to the same bytes', () => {
    for (const { command, packets, stdout } of recordedRuns) {
      for (const { hex, bytes, key, from: sender } of ofKind('answer', packets)) {
        const opened = decodeAnswer(bytes, key);
        assert(opened.ok, `${hex} decodes`);
        const { answer, from, sentAt } = opened.value;
        expect(hexOf(encodeAnswer(answer, { from, sentAt, key })), command).toBe(hex);
        expect(from, command).toBe(sender);
        if (answer.form === 'text') expect(answer.text, command).toBe(stdout);
        if (answer.form === 'ticket') expect(answer, command).toMatchObject(ticketOf(bytes));
      }
    }
  });

  test.each(keyNames)('the key "%s" accepts only the packets that booth signed with it', (name) => {
    const key = keyNamed(name);
    expect(key?.secret.export().toString('latin1')).toBe(keys[name].secret);
    const open = { datagram: openDatagram, request: decodeRequest, answer: decodeAnswer };
    const accepted = recordedPackets.filter(
      ({ kind, hex }) => open[kind](Buffer.from(hex, 'hex'), key).ok,
    );
    expect(accepted.length).toBeGreaterThan(0);
    expect(accepted).toEqual(recordedPackets.filter((packet) => packet.key === name));
  });

  test('member ids are those that booth computes', () => {
    const ids = Object.entries(recording.memberIds);
    expect(ids.length).toBeGreaterThan(5);
    for (const [address, id] of ids) {
      const parsed = parseAddress(address);
      assert(parsed !== null, `${address} is an address`);
      expect(memberIdOfAddress(parsed), address).toBe(id);
    }
  });
});
