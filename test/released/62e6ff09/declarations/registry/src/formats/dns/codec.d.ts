import { type Edns, type EdnsOption, type Message, type Question } from './message.js'
export declare function decode(packet: Uint8Array): Message | undefined
export declare function decodeQuestions(packet: Uint8Array):
  | {
      questions: Question[]
      end: number
    }
  | undefined
export declare function encode(message: Message, compress?: boolean): Uint8Array
export declare function encodeWithin(size: number, message: Message, compress: boolean): Uint8Array | undefined
export declare const clientSubnetCode = 8
export declare function replySubnet(edns: Edns | undefined): EdnsOption | 'malformed' | undefined
export declare function isInternet(recordClass: number): boolean
